"""Runs SQL through psql, so that the example needs no database driver."""

import csv
import io
import subprocess
import sys
from collections.abc import Iterable

Row = Iterable[str | int | None]


def psql(*statements: str, rows: Iterable[Row] = ()) -> str:
    """Runs the statements in one transaction, and returns their output once it is committed. COPY FROM STDIN reads `rows`."""
    command = ["psql", "--no-psqlrc", "--quiet", "--tuples-only", "--single-transaction", "--set=ON_ERROR_STOP=1"]
    table = io.StringIO()
    csv.writer(table).writerows(rows)
    done = subprocess.run(
        command + [f"--command={statement}" for statement in ("SET client_encoding = utf8", *statements)],
        check=False,
        input=table.getvalue(),
        stdout=subprocess.PIPE,
        encoding="utf-8",
    )
    if done.returncode != 0:
        sys.exit("psql has failed. The next run continues, and pays nothing twice")
    return done.stdout
