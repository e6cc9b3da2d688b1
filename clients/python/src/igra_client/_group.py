"""Derives a group's id and addresses from its public keys, without a connection."""

import re
import struct
from collections.abc import Sequence

from cryptography.hazmat.primitives.asymmetric.ec import SECP256K1, EllipticCurvePublicKey

from ._address import check_address, script_address, script_hash
from ._amounts import check_account, check_integer
from ._signing import sized, tagged_hash

# The group id contains a network's position in this table.
_PREFIXES = {"mainnet": "kaspa", "testnet-10": "kaspatest", "devnet": "kaspadev", "simnet": "kaspasim"}
_SMALLEST_FORWARD_SOMPI = 19_000_000


class Group:
    """A multisig wallet. Take the arguments from your own copy of its SignerGroup, never from a member's response.

    `address` is the group's known address, which the other arguments must produce. The keys may be in any order,
    unless the group has a `scriptOrder`. Pass `dust_sompi` if the group sets `dustSompi`.
    """

    def __init__(
        self, *, network: str, threshold: int, public_keys: Sequence[str], address: str, dust_sompi: int = 2_000_000
    ) -> None:
        if network not in _PREFIXES:
            raise ValueError(f"{network!r} is not a network: use one of {', '.join(_PREFIXES)}")
        keys = [_read_key(key) for key in public_keys]
        if not 1 <= len(keys) <= 15 or len(set(keys)) < len(keys):
            raise ValueError("public_keys must have from 1 to 15 keys, each of them once")
        check_integer(f"threshold on {network}", threshold, 2 if network == "mainnet" else 1, len(keys))
        if script_address(_PREFIXES[network], _multisig(threshold, keys)) != address:
            keys.sort()
        self._multisig = _multisig(threshold, keys)
        if script_address(_PREFIXES[network], self._multisig) != address:
            raise ValueError(
                f"these keys do not give the address {address}: check the network, the threshold and the public keys. "
                "If the group has a scriptOrder, list the keys in that order"
            )
        terms = struct.pack("<BBBI", list(_PREFIXES).index(network), 0, threshold, len(keys))
        self.id = tagged_hash("group id", terms, *map(sized, keys)).hex()
        self.network = network
        self.threshold = threshold
        self.public_keys = tuple(key.hex() for key in keys)
        self.address = address
        self._dust_sompi = dust_sompi

    def check_address(self, address: str) -> str:
        """Returns the address if it is valid on the group's network. Otherwise a ValueError says what is wrong."""
        return check_address(self.network, _PREFIXES[self.network], address)

    def deposit_address(self, account: int) -> str:
        """The address at which the customer with this number deposits. Never reuse a number."""
        if self._dust_sompi > _SMALLEST_FORWARD_SOMPI:
            raise ValueError(
                f"the group never spends a UTXO below {self._dust_sompi} sompi (dustSompi), but a forwarded deposit "
                f"can be as small as {_SMALLEST_FORWARD_SOMPI} sompi: use a group with a lower dust limit"
            )
        # docs/reference/deposits.md#the-script explains each line.
        script = f"""
            04 {struct.pack("<I", check_account(account)).hex()} 75
            63
            b9 00 9d
            00 be 04 00 2d 31 01 a2 69
            b4 51 9d
            00 c3 25 00 00 aa 20 {script_hash(self._multisig).hex()} 87 88
            00 d5 20 {"00" * 32} 88
            00 c2 03 40 42 0f 93 00 be 9c
            67 {self._multisig.hex()} 68
        """
        return script_address(_PREFIXES[self.network], bytes.fromhex(script))

    def __repr__(self) -> str:
        return f"<Group {self.threshold}-of-{len(self.public_keys)} {self.address}>"


def _read_key(text: str) -> bytes:
    if re.fullmatch("0[23][0-9a-f]{64}", text):
        raise ValueError("the members cannot sign for a group with the signature scheme ecdsa: use a schnorr group")
    if not re.fullmatch("[0-9a-f]{64}", text):
        raise ValueError("public_keys must be a list of keys, each of 64 digits of lower-case hex")
    try:
        EllipticCurvePublicKey.from_encoded_point(SECP256K1(), bytes.fromhex("02" + text))
    except ValueError:
        raise ValueError("a public key is not a point of the curve: copy each member's publicKey again") from None
    return bytes.fromhex(text)


def _multisig(threshold: int, keys: list[bytes]) -> bytes:
    return bytes([0x50 + threshold]) + b"".join(b"\x20" + key for key in keys) + bytes([0x50 + len(keys), 0xAE])
