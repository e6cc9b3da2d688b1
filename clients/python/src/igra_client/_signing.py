"""Approvers' keys, and the hashes that they sign. docs/reference/request.md describes the bytes."""

import re
import struct
from collections.abc import Callable
from dataclasses import dataclass, field

from blake3 import blake3
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import load_pem_private_key

from ._models import Json

_LONGEST_ID = 128


@dataclass(frozen=True)
class Approver:
    """A key that the policy lists under `approvers`. For a key in an HSM, or a Schnorr key, pass your own `sign`."""

    name: str
    public_key: str
    """In hex, as in the policy."""
    sign: Callable[[bytes], bytes] = field(repr=False)
    """Returns the 64-byte signature of a 32-byte hash."""

    @classmethod
    def from_pem(cls, name: str, pem: bytes, password: bytes | None = None) -> Approver:
        """Reads the content of a file from `openssl genpkey -algorithm ed25519`."""
        try:
            key = load_pem_private_key(pem, password)
        except (TypeError, ValueError, UnsupportedAlgorithm):
            key = None
        if not isinstance(key, Ed25519PrivateKey):
            problem = "pass the bytes of a PEM file with an Ed25519 private key, and its password if it has one"
            raise ValueError(f"could not read the key of {name}: {problem}")  # noqa: TRY004
        return cls(name, key.public_key().public_bytes_raw().hex(), key.sign)


def replacement_id(id: str) -> str:
    """The id under which `Client.replace` and `igra pay --replaces` send the replacement of a request."""
    readable = f"{id}-replaced"
    return readable if len(readable) <= _LONGEST_ID else f"{blake3(id.encode()).hexdigest()}-replaced"


def replaced_ids(id: str) -> list[str]:
    """The ids that this one replaces, as far as they are not hashed. They may be open although this one is void."""
    original = id.removesuffix("-replaced")
    if original in ("", id) or re.fullmatch("[0-9a-f]{64}", original):
        return []
    return [original, *replaced_ids(original)]


def request_hash(request: Json) -> bytes:
    deadline = request["deadline"]
    return tagged_hash(
        "request",
        _text(request["network"]),
        bytes.fromhex(request["group"]),
        *(_text(request[name]) for name in ("source", "id", "recipient")),
        struct.pack("<Q", int(request["amountSompi"])),
        b"\0" if deadline is None else struct.pack("<BQ", 1, deadline),
        _text(request["memo"]),
    )


def cancel_hash(group: str, challenge: Json, cancel: Json) -> bytes:
    return tagged_hash(
        "command",
        bytes.fromhex(group),
        _text(challenge["member"]),
        _text(challenge["nonce"]),
        b"\0" + bytes.fromhex(cancel["event"]),
        _text(cancel["reason"]),
        b"\1",
        *map(_text, cancel["request"]),
    )


def event_key(network: str, source: str, id: str) -> str:
    return tagged_hash("event key", *map(_text, (network, "request", source, id))).hex()


def tagged_hash(purpose: str, *parts: bytes) -> bytes:
    return blake3(b"".join(parts), derive_key_context=f"igra.dev 2026 {purpose} v1").digest()


def sized(data: bytes) -> bytes:
    return struct.pack("<I", len(data)) + data


def _text(text: str) -> bytes:
    if not isinstance(text, str):
        raise TypeError(f"an id, address, memo or reason must be a str, not {type(text).__name__}")
    return sized(text.encode())
