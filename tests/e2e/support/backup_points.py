"""Check that a table can be restored to random points in time.

Between those points, rows are inserted, changed and deleted.

The ledger is a group of test clients that insert unique rows and record which writes were acknowledged.
"""

import random
import threading
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress

import pymysql

from cluster_node.database.ledger import Ledger
from cluster_node.drill.verdict import IDS_PER_WRITER, OK

from .backup_lab import Backups
from .backup_shop import Shop
from .data_tier import SEED

ROW_CHECKSUM = "CRC32(CONCAT_WS('-', id, payload))"
POINT_INTERVAL = (0.1, 1.5)  # minimum and maximum seconds between two restore points
ROWS, TIMEOUT = 100, 60
TOLERANCE = 1.0  # tolerance, in seconds, when restoring to a timestamp
CHANGED_ROWS = 300  # number of rows that are changed at random, in addition to the ledger's rows


@contextmanager
def random_changes(shop: Shop, table: str) -> Iterator[None]:
    """Insert, change and delete rows of a table. Rows of the ledger are changed but never deleted."""
    stopped = threading.Event()

    def change() -> None:
        rng = random.Random(SEED)
        while not stopped.is_set():
            with (
                suppress(pymysql.MySQLError),
                closing(shop.connect()) as connection,
                connection.cursor() as cursor,
            ):
                while not stopped.wait(0.005):
                    number = rng.randrange(1, CHANGED_ROWS)
                    values = f"VALUES ({number}, 0, 0, '{rng.random()}')"
                    cursor.execute(
                        rng.choice(
                            (
                                f"REPLACE INTO {table} (id, writer, sequence, payload) {values}",
                                f"DELETE FROM {table} WHERE id = {number}",
                                f"UPDATE {table} SET payload = REVERSE(payload) "
                                f"WHERE id = {IDS_PER_WRITER + number}",
                            )
                        )
                    )

    thread = threading.Thread(target=change, daemon=True)
    thread.start()
    try:
        yield
    finally:
        stopped.set()
        thread.join(TIMEOUT)


def check_random_restores(shop: Shop, backups: Backups, count: int) -> None:
    """Restore to `count` GTID positions and to about `count / 3` timestamps, and compare all rows.

    Three backups are made: before the first position, after a third of the positions, and after two thirds.
    """
    rng, rows_by_position = random.Random(SEED), dict[str, set[int]]()
    timestamps: list[int] = []
    with shop.ledger("points") as ledger, random_changes(shop, "points"):
        ledger.wait_for(ROWS, TIMEOUT)
        for number in range(count):
            if number in (0, count // 3, 2 * count // 3):
                backups.run(*(() if number else ("--full",)))
            ledger.run(rng.uniform(*POINT_INTERVAL))
            position, rows = shop.snapshot("points", ROW_CHECKSUM)
            rows_by_position[position] = rows
            if number % 3 == 0:
                timestamps.append(int(time.time()) + 1)
        ledger.run(3)
    seconds = [check_position_restore(backups, position, rows) for position, rows in rows_by_position.items()]
    for timestamp in timestamps:
        check_timestamp_restore(backups, ledger, timestamp)
    print(
        f"{len(rows_by_position)} positions and {len(timestamps)} times restored, "
        f"{ledger.acknowledged} rows (seed {SEED}), "
        f"{sum(seconds) / len(seconds):.1f} s each, {max(seconds):.1f} at most"
    )


def check_position_restore(backups: Backups, position: str, rows: set[int]) -> float:
    """Restore to a position, compare the rows, and return the seconds that the restore took."""
    result = backups.cli("restore", backups.database, "--to", "scratch", "--at", position, "-o", "json").json
    actual = {int(line) for line in backups.query_scratch(f"SELECT {ROW_CHECKSUM} FROM shop.points").split()}
    assert actual == rows, (
        f"the restore to {position} lacks {len(rows - actual)} rows and has {len(actual - rows)} extra rows"
    )
    backups.cli("restore", backups.database, "--to", "scratch", "--discard")
    return float(result["seconds"])


def check_timestamp_restore(backups: Backups, ledger: Ledger, timestamp: int) -> None:
    """Restore to a Unix time. Check that all rows written before that time exist, and that no later row does."""
    text = time.strftime("%Y-%m-%dT%H:%M:%S+00:00", time.gmtime(timestamp))
    backups.cli("restore", backups.database, "--to", "scratch", "--at", text)
    restored_ids = set(
        map(int, backups.query_scratch(f"SELECT id FROM shop.points WHERE id >= {IDS_PER_WRITER}").split())
    )
    backups.cli("restore", backups.database, "--to", "scratch", "--discard")
    clock_offset = time.time() - time.monotonic()
    relative_times = {
        record.number: record.timestamp + clock_offset - timestamp
        for record in ledger.records()
        if record.kind == OK
    }
    missing = {number for number, seconds in relative_times.items() if seconds < -TOLERANCE} - restored_ids
    unexpected = {number for number in restored_ids if relative_times.get(number, 0.0) > TOLERANCE}
    assert not missing, f"the restore to {text} lacks {len(missing)} rows that were written before that time"
    assert not unexpected, f"the restore to {text} has {len(unexpected)} rows that were written after that time"
