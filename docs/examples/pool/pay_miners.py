"""Pays a pool's balances with `igra pay --file`. See docs/guides/pay-miners.md.

All arguments except --reconcile go to `igra pay`, and psql finds the database through PGHOST, PGDATABASE and its other
variables. All state is in the database and in the group, so a run can be killed at any moment, and runs can overlap.
"""

import argparse
import csv
import subprocess
import sys
import tempfile
from pathlib import Path

from database import psql
from igra_client import Client, IgraError
from restore import reconcile, stop_if_one_table_restored, stop_if_restored

OPEN_PAYOUTS = "COPY (SELECT id, address, amount FROM payouts WHERE state = 'open' ORDER BY id) TO STDOUT (FORMAT csv)"

RESULT_COLUMNS = ["id", "state", "transaction", "problem"]

# Any other state leaves the payout open, so the next run sends it again under the same id.
RECORD_RESULTS = """
    UPDATE payouts
    SET state = CASE results.state WHEN 'settled' THEN 'paid' WHEN 'paid' THEN 'paid' WHEN 'void' THEN 'void' ELSE 'open' END,
        transaction = results.transaction,
        problem = results.problem
    FROM results WHERE payouts.id = results.id AND payouts.state = 'open'
"""


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("--connection", required=True, help="the connection file")
    parser.add_argument("--reconcile", action="store_true", help="pay nothing, and record what a restore has lost")
    arguments, igra_flags = parser.parse_known_args()
    client = Client.from_file(arguments.connection)
    if arguments.reconcile:
        reconcile(client)
        return 0
    stop_if_one_table_restored()
    # The largest balances are the first to be paid after a backup. The ids protect the other miners.
    stop_if_restored(client, "balances ORDER BY amount DESC LIMIT 10")
    psql("CALL create_payouts()")
    lines = psql(OPEN_PAYOUTS)
    status = pay(client, lines, ["--connection", arguments.connection, *igra_flags]) if lines else 0
    void = int(psql("SELECT count(*) FROM payouts WHERE state = 'void'"))
    if void:
        print(f"payouts that are void: {void}. Read their column problem, and refund or withhold them", file=sys.stderr)
        return 1
    return status


def pay(client: Client, lines: str, igra_flags: list[str]) -> int:
    with tempfile.TemporaryDirectory() as folder:
        payouts, results = Path(folder, "payouts.csv"), Path(folder, "payouts.results.csv")
        payouts.write_text(f"id,address,amount\n{lines}", encoding="utf-8")
        # The database already rules out doubles. With too few funds, the group pays what it can.
        command = ["igra", "pay", "--file", str(payouts), "--id-column", "id", "--yes", "--allow-doubles", "--allow-waiting"]
        status = subprocess.run(command + igra_flags, check=False).returncode
        # A list that fails may still have paid most of its lines.
        if results.exists():
            record(results)
        else:
            # igra has refused the whole list, as it does if the group has one of the ids with another amount.
            stop_if_restored(client, "payouts WHERE state = 'open'")
        return status


def record(results: Path) -> None:
    # A later version of igra may add columns, which COPY cannot skip.
    with results.open(encoding="utf-8", newline="") as file:
        rows = [[row[column] for column in RESULT_COLUMNS] for row in csv.DictReader(file)]
    psql(
        "CREATE TEMPORARY TABLE results (id text, state text, transaction text, problem text)",
        "COPY results FROM STDIN (FORMAT csv)",
        "LOCK TABLE payouts IN EXCLUSIVE MODE",
        RECORD_RESULTS,
        rows=rows,
    )


if __name__ == "__main__":
    try:
        sys.exit(main())
    except IgraError as error:
        sys.exit(f"could not compare the database with the group: {error}. The next run tries again")
