"""Signs and sends payments, and follows the feed. docs/examples/README.md says how to run it."""

import json
import os
import ssl
import struct
import sys
import time
from http.client import HTTPException
from itertools import cycle
from pathlib import Path
from typing import Any
from urllib.error import HTTPError
from urllib.request import Request, urlopen

from blake3 import blake3
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import load_pem_private_key

Json = dict[str, Any]
# Calls take turns, so that a member that stands still holds nothing up.
MEMBERS = cycle(os.environ.get("API", "").split())
TLS = ssl.create_default_context()
# Python would refuse a private CA that has no keyUsage.
TLS.verify_flags &= ~ssl.VERIFY_X509_STRICT


def text(value: str) -> bytes:
    return struct.pack("<I", len(value.encode())) + value.encode()


def sign(request: Json) -> Json:
    """Adds this program's approval. docs/reference/request.md describes the bytes."""
    deadline = request.get("deadline")
    parts = [
        text(request["network"]),
        bytes.fromhex(request["group"]),
        text(request["source"]),
        text(request["id"]),
        text(request["recipient"]),
        struct.pack("<Q", int(request["amountSompi"])),
        b"\0" if deadline is None else struct.pack("<BQ", 1, deadline),
        text(request.get("memo") or ""),
    ]
    digest = blake3(b"".join(parts), derive_key_context="igra.dev 2026 request v1").digest()
    key = load_pem_private_key(Path(os.environ["KEY"]).read_bytes(), password=None)
    if not isinstance(key, Ed25519PrivateKey):
        sys.exit("KEY must name an Ed25519 key")
    approval = {"approver": os.environ["APPROVER"], "signature": key.sign(digest).hex()}
    return {**request, "approvals": [approval]}


def call(path: str, body: Json | None = None) -> Json:
    """Asks one member after the other until one answers. Every call is safe to repeat."""
    headers = {"Authorization": f"Bearer {os.environ['TOKEN']}", "User-Agent": "igra-example/1"}
    data = None if body is None else json.dumps(body).encode()
    while True:
        member = next(MEMBERS)
        try:
            with urlopen(Request(member + path, data, headers), timeout=15, context=TLS) as answer:
                result: Json = json.load(answer)
                return result
        except HTTPError as error:
            refusal = error.read().decode()
            # Another member may have a part of the feed that this one lacks.
            passing = (408, 429) if body else (404, 408, 409, 429)
            if error.code < 500 and error.code not in passing:
                sys.exit(refusal)
            print(f"{member}: {refusal}", file=sys.stderr)
        except (OSError, HTTPException) as error:
            print(f"{member}: {error}", file=sys.stderr)
        time.sleep(1)


def pay(payment: str, recipient: str, sompi: str, memo: str = "") -> Json:
    """The same arguments are paid once, however often they are sent."""
    identity = call("/v1/identity")
    wallet = {"network": identity["network"], "group": identity["group"], "source": os.environ["SOURCE"]}
    request = {**wallet, "id": payment, "recipient": recipient, "amountSompi": sompi, "memo": memo}
    deadline = os.environ.get("DEADLINE")
    return call("/v1/events", sign({**request, "deadline": int(deadline) if deadline else None}))


def follow(file: str, since: int) -> None:
    """Appends each item to the file, and only then saves the cursor. So a crash may repeat a page, but loses none."""
    cursor, new = Path(f"{file}.cursor"), Path(f"{file}.new")
    while True:
        after = f"&after={cursor.read_text()}" if cursor.exists() else ""
        page = call(f"/v1/feed?wait=8&since={since}{after}")
        save(Path(file), "a", "".join(json.dumps(item) + "\n" for item in page["items"]))
        save(new, "w", page["next"])
        new.replace(cursor)
        time.sleep(0 if page["more"] else 0.2)


def save(path: Path, mode: str, content: str) -> None:
    with path.open(mode) as file:
        file.write(content)
        file.flush()
        os.fsync(file.fileno())


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["sign"]:
            print(json.dumps(sign(json.load(sys.stdin.buffer))))
        case ["pay", payment, recipient, sompi, *memo]:
            print(json.dumps(pay(payment, recipient, sompi, " ".join(memo))))
        case ["follow", file]:
            follow(file, 0)
        case ["follow", file, since]:
            follow(file, int(since))
        case _:
            sys.exit("usage: client.py sign | pay ID ADDRESS SOMPI [MEMO] | follow FILE [SINCE]")
