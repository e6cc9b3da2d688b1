"""Delivers the final feed as Standard Webhooks. docs/examples/README.md#send-webhooks explains it."""

import argparse
import base64
import hmac
import json
import os
import random
import ssl
import sys
import time
from collections.abc import Iterator
from contextlib import closing
from functools import partial
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from pathlib import Path
from urllib.parse import urlsplit

from igra_client import Client, FeedGap, FeedPage, IgraError, Item, Unavailable

HEADERS = {"content-type": "application/json", "user-agent": "igra-webhooks/1"}
TLS = ssl.create_default_context()
# Python would refuse a private CA that has no keyUsage.
TLS.verify_flags &= ~ssl.VERIFY_X509_STRICT


def follow(pages: Iterator[FeedPage], cursor: Path, url: str, secret: bytes) -> None:
    """Saves the cursor only after its page is delivered. So a crash may repeat items, but loses none."""
    for page in pages:
        for item in page.items:
            deliver(item, url, secret)
        with open(f"{cursor}.new", "w") as file:
            file.write(page.cursor)
            file.flush()
            os.fsync(file.fileno())
        os.replace(file.name, cursor)


def deliver(item: Item, url: str, secret: bytes) -> None:
    """Repeats until the receiver accepts the item, so that later items wait for it."""
    occurred = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(item.time))
    body = json.dumps({"type": f"igra.{item.kind}", "timestamp": occurred, "data": item.json})
    pause = 1
    while True:
        try:
            status = post(url, body, signed_headers(item.key, body, secret))
            if 200 <= status < 300:
                return
            if status == 410:
                sys.exit("the receiver wants no more webhooks (HTTP status 410)")
            problem = f"HTTP status {status}"
        except (OSError, HTTPException) as error:
            problem = repr(error)
        print(f"could not deliver {item.key}, and will try again: {problem}", file=sys.stderr)
        time.sleep(pause * random.uniform(0.5, 1))
        pause = min(pause * 2, 600)


def signed_headers(key: str, body: str, secret: bytes) -> dict[str, str]:
    """An item's key is the same at every member and in every run, so the receiver can discard repetitions by it."""
    now = str(int(time.time()))
    signature = base64.b64encode(hmac.digest(secret, f"{key}.{now}.{body}".encode(), "sha256")).decode()
    return {"webhook-id": key, "webhook-timestamp": now, "webhook-signature": f"v1,{signature}"}


def post(url: str, body: str, headers: dict[str, str]) -> int:
    """Unlike urllib, this does not follow a redirect, which would turn the POST into a GET that succeeds."""
    parts = urlsplit(url)
    connect = partial(HTTPSConnection, context=TLS) if parts.scheme == "https" else HTTPConnection
    with closing(connect(parts.netloc, timeout=20)) as connection:
        target = (parts.path or "/") + (parts.query and f"?{parts.query}")
        connection.request("POST", target, body, HEADERS | headers)
        return connection.getresponse().status


def main(cursor: Path, since: int | None, accept_unknown_until: int | None) -> None:
    env = os.environ
    client = Client.from_file(env["IGRA_CONNECTION"])
    url, secret = env["WEBHOOK_URL"], base64.b64decode(env["WEBHOOK_SECRET"].removeprefix("whsec_"))
    if not url.startswith(("http://", "https://")) or len(secret) < 24:
        sys.exit("WEBHOOK_URL must be an http(s) URL, and WEBHOOK_SECRET must have at least 24 bytes in base64")
    while True:
        try:
            after = cursor.read_text() if cursor.exists() else None
            follow(client.feed(after, since=since, accept_unknown_until=accept_unknown_until), cursor, url, secret)
        except Unavailable as error:
            print(error, file=sys.stderr)
        except FeedGap as gap:
            sys.exit(f"{gap}\nTo skip the gap, pass --since {gap.since}")
        except IgraError as error:
            sys.exit(str(error))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cursor", type=Path, help="the file in which to save the cursor")
    parser.add_argument("--since", type=int, help="skip a gap")
    parser.add_argument("--accept-unknown-until", type=int, help="deliver unconfirmed items up to this time")
    main(**vars(parser.parse_args()))
