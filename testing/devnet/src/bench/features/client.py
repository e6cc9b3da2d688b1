"""Makes one kind of call with the Python package: `pay LIST.csv`, `payment ID` or `balance`."""

import csv
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from igra_client import Client, to_sompi

client = Client.from_file("shop.json", timeout=3600)


def pay(line: dict[str, str]) -> None:
    client.pay(line["id"], line["address"], to_sompi(line["amount"]), memo=line["memo"])
    client.wait_until_settled(line["id"], timeout=3600)


match sys.argv[1:]:
    case ["pay", file]:
        lines = list(csv.DictReader(Path(file).read_text().splitlines()))
        with ThreadPoolExecutor(len(lines)) as threads:
            list(threads.map(pay, lines))
    case ["payment", request]:
        if client.payment(request) is None:
            sys.exit(f"the group does not know {request}")
    case ["balance"]:
        client.balance()
    case _:
        sys.exit(__doc__)
