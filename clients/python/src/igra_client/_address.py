"""Encodes Kaspa's P2SH addresses, and checks any address."""

import re
from hashlib import blake2b

_ALPHABET = "qpzry9x8gf2tvdw0s3jn54khce6mua7l"
_GENERATOR = (0x98F2BC8E61, 0x79B76D99E2, 0xF33E5FB3C4, 0xAE2EABE2A8, 0x1E4F43E470)
_VERSION_SCRIPT_HASH = b"\x08"
# The version and the key or hash, whose padding must be zero: Schnorr or P2SH, then ECDSA. The checksum follows.
_SHAPE = "([qp][qpzr].{50}[qzyxg2vwsj5kc6u7]|q[y9x8].{52}[qgsc]).{8}"
_BLANKS = r"[\s\xad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff]"


def script_hash(script: bytes) -> bytes:
    return blake2b(script, digest_size=32).digest()


def script_address(prefix: str, script: bytes) -> str:
    # One bit of padding turns the 33 bytes into 53 digits of five bits.
    payload = _digits(int.from_bytes(_VERSION_SCRIPT_HASH + script_hash(script), "big") << 1, 53)
    checksum = _checksum(prefix, payload + [0] * 8)
    return f"{prefix}:" + "".join(_ALPHABET[digit] for digit in payload + _digits(checksum, 8))


def check_address(network: str, prefix: str, text: str) -> str:
    """Accepts what signer/events/src/request/address.rs lets the API accept, and has the same messages."""
    if _valid_prefix(text) == prefix:
        return text
    plain, expected = re.sub(_BLANKS, "", text).lower(), f'an address on {network} begins with "{prefix}:"'
    if not plain:
        raise ValueError("the address is missing")
    if _valid_prefix(plain) == prefix:
        problem = f'has capitals or blanks: write "{plain}"'
    elif _valid_prefix(plain):
        problem = f"is on another network; {expected}"
    elif _valid_prefix(plain.partition("?")[0]) == prefix:
        problem = 'is a payment link: remove the "?" and everything after it, such as ?amount='
    elif _valid_prefix(plain.partition(".")[0]) == prefix:
        problem = "ends with the name of a mining worker: remove the dot and everything after it"
    elif _valid_prefix(f"{prefix}:{plain}"):
        problem = f'lacks its prefix: write "{prefix}:" before it'
    elif re.fullmatch(f"{prefix}:[a-z0-9]*", plain):
        problem = "has a wrong checksum, so a character is wrong or missing: copy the address again"
    elif plain.startswith(f"{prefix}:"):
        problem = "has characters that are not allowed in an address"
    else:
        problem = f"is not a kaspa address; {expected}"
    raise ValueError(f"{text[:100]!r} {problem}")


def _valid_prefix(text: str) -> str | None:
    """The prefix, if the text is an address of any network."""
    parts = re.fullmatch(f"(kaspa[a-z]*):(?={_SHAPE}$)([{_ALPHABET}]+)", text)
    return parts[1] if parts and _checksum(parts[1], [*map(_ALPHABET.index, parts[3])]) == 0 else None


def _digits(number: int, count: int) -> list[int]:
    return [(number >> 5 * place) & 31 for place in reversed(range(count))]


def _checksum(prefix: str, digits: list[int]) -> int:
    state = 1
    for digit in [*(ord(letter) & 31 for letter in prefix), 0, *digits]:
        top, state = state >> 35, (state & (2**35 - 1)) << 5 ^ digit
        for bit, value in enumerate(_GENERATOR):
            if top >> bit & 1:
                state ^= value
    return state ^ 1
