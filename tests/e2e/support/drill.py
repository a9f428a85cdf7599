"""Test whether a database loses acknowledged writes: `python -m tests.e2e.support.drill`.

The program writes unique rows, records the result of each write in files, and compares these records with the rows
on the database nodes. It is the command line of `cluster_node.drill.ledger`.
"""

import argparse
import json
import sys
import time
from contextlib import closing, suppress
from dataclasses import asdict
from pathlib import Path

import pymysql

from cluster_node.drill.database import connect, prepare, read_rows, trusting
from cluster_node.drill.ledger import Ledger, accounts
from cluster_node.drill.verdict import Row, verdict

EXAMPLE = """\
For example, write for a minute through a virtual IP while you cause a fault, then check the rows on each node:

  python -m tests.e2e.support.drill --address 10.89.60.100 --ca ca.pem --user app --password-file ./password \\
      --folder /tmp/drill --seconds 60 --node 10.89.60.21 --node 10.89.60.22 --node 10.89.60.23

To check the same records again later without writing, repeat the command with --seconds 0.

Each run that writes needs an empty table and a folder without records, so give it a new --table and --folder.
The database user needs CREATE, INSERT and SELECT on the schema. It must log in with mysql_native_password or,
over TLS, with caching_sha2_password.

Exit code: 0 if the check passed, 1 if it failed, 2 if the test could not be run.
"""


def parser() -> argparse.ArgumentParser:
    """Return the parser of the options."""
    made = argparse.ArgumentParser(
        prog="python -m tests.e2e.support.drill",
        description="Write unique rows through one address, and record the result of every write. "
        "Then print a JSON report of whether any acknowledged row was lost.",
        epilog=EXAMPLE,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    add = made.add_argument
    add("--address", required=True, help="host to write to; with TLS, a name or IP address in its certificate")
    add("--port", type=int, default=3306, help="port of --address, and default port of --node (%(default)s)")
    add("--user", required=True, help="database user")
    add("--password-file", required=True, help="file whose first line is the password, or - for standard input")
    add("--schema", default="ledger", help="existing schema that holds the table (%(default)s)")
    add("--table", default="ledger", help="table to write to; it is created if it is missing (%(default)s)")
    add("--ca", type=Path, help="PEM file of the CA to trust; without this option, TLS is not used")
    add("--folder", type=Path, required=True, help="directory for the records of the writes, one file per writer")
    add("--writers", type=int, default=16, help="number of threads that write (%(default)s)")
    add("--seconds", type=float, default=30.0, help="how many seconds to write (%(default)s)")
    add("--pause", type=float, default=0.0, help="seconds that a writer waits between two rows (%(default)s)")
    add("--seed", type=int, default=0, help="random seed for the content of the rows (%(default)s)")
    add("--node", action="append", metavar="HOST[:PORT]", help="node whose rows are checked; can be repeated")
    add("--settle", type=float, default=60.0, help="seconds to wait for a node to answer (%(default)s)")
    add("--before", default="", help="SQL to run before reading, for example 'SET SESSION wsrep_sync_wait = 1'")
    return made


def password_of(path: str) -> str:
    """Return the first line of a file, or of stdin for `-`. Raises OSError."""
    text = sys.stdin.readline() if path == "-" else Path(path).read_text(encoding="utf-8")
    return text.split("\n", 1)[0]


def rows_of(node: str, options: argparse.Namespace, password: str) -> list[Row]:
    """Return the rows on a node, given as HOST[:PORT]. Retries until --settle ends, then raises the last error."""
    host, _, port = node.partition(":")
    deadline = time.monotonic() + options.settle
    while True:
        try:
            return read_rows(
                host,
                int(port or options.port),
                options.user,
                password,
                options.schema,
                options.ca,
                options.table,
                options.before,
            )
        except pymysql.MySQLError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.5)


def write(options: argparse.Namespace, password: str) -> float | None:
    """Run the writers on an empty table, and return time.monotonic() at their end. Ctrl-C stops them early."""
    login = (options.address, options.port, options.user, password, options.schema)
    with closing(connect(*login, trusting(options.ca))) as connection:
        prepare(connection, options.table)
    if rows_of(f"{options.address}:{options.port}", options, password):
        raise ValueError(f"table {options.table} has rows already: take another --table")
    ledger = Ledger(
        *login,
        options.ca,
        options.folder,
        options.writers,
        options.seed,
        table=options.table,
        pause=options.pause,
    )
    with ledger, suppress(KeyboardInterrupt):
        ledger.run(options.seconds)
    return ledger.ended


def main(words: list[str] | None = None) -> int:
    """Write, read every node, print the verdict as JSON, and return the exit code."""
    options = parser().parse_args(words)
    try:
        password = password_of(options.password_file)
        ended = write(options, password) if options.seconds > 0 else None
        nodes = options.node or [f"{options.address}:{options.port}"]
        rows = {each: rows_of(each, options, password) for each in nodes}
        found = verdict(accounts(options.folder), rows, ended)
    except (OSError, ValueError, RuntimeError, pymysql.MySQLError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
    print(json.dumps({"verdict": found.summary, **asdict(found)}, indent=1))
    return 0 if found.good else 1


if __name__ == "__main__":
    sys.exit(main())
