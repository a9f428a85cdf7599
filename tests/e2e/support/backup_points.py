"""Restores to random points in time while rows are inserted, changed and deleted."""

import random
import threading
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress

import pymysql

from cluster_node.drill.ledger import Ledger
from cluster_node.drill.verdict import OK, SPAN

from .backup_lab import Backups
from .backup_shop import Shop
from .data_tier import SEED

ROW = "CRC32(CONCAT_WS('-', id, payload))"
APART = (0.1, 1.5)  # minimum and maximum seconds between two restore points
ROWS, PATIENCE = 100, 60
OFF = 1.0  # tolerance, in seconds, when restoring to a timestamp
CHANGING = 300  # number of rows that are changed at random, apart from the ledger's rows


@contextmanager
def changing(shop: Shop, table: str) -> Iterator[None]:
    """Insert, change and delete rows of a table. Rows of the ledger are changed but never deleted."""
    over = threading.Event()

    def change() -> None:
        chance = random.Random(SEED)
        while not over.is_set():
            with (
                suppress(pymysql.MySQLError),
                closing(shop.connect()) as connection,
                connection.cursor() as cursor,
            ):
                while not over.wait(0.005):
                    number = chance.randrange(1, CHANGING)
                    values = f"VALUES ({number}, 0, 0, '{chance.random()}')"
                    cursor.execute(
                        chance.choice(
                            (
                                f"REPLACE INTO {table} (id, writer, sequence, payload) {values}",
                                f"DELETE FROM {table} WHERE id = {number}",
                                f"UPDATE {table} SET payload = REVERSE(payload) WHERE id = {SPAN + number}",
                            )
                        )
                    )

    thread = threading.Thread(target=change, daemon=True)
    thread.start()
    try:
        yield
    finally:
        over.set()
        thread.join(PATIENCE)


def check_random_restores(shop: Shop, backups: Backups, count: int) -> None:
    """Restore to `count` GTID positions and to a third as many timestamps, and compare all rows.

    Three backups are made: before the first position, after a third of the positions, and after two thirds.
    """
    chance, found = random.Random(SEED), dict[str, set[int]]()
    moments: list[int] = []
    with shop.ledger("points") as ledger, changing(shop, "points"):
        ledger.wait_for(ROWS, PATIENCE)
        for number in range(count):
            if number in (0, count // 3, 2 * count // 3):
                backups.run(*(() if number else ("--full",)))
            ledger.run(chance.uniform(*APART))
            position, rows = shop.marker("points", ROW)
            found[position] = rows
            if number % 3 == 0:
                moments.append(int(time.time()) + 1)
        ledger.run(3)
    seconds = [exact(backups, position, rows) for position, rows in found.items()]
    for moment in moments:
        to_the_second(backups, ledger, moment)
    print(
        f"{len(found)} positions and {len(moments)} times restored, {ledger.acknowledged} rows (seed {SEED}), "
        f"{sum(seconds) / len(seconds):.1f} s each, {max(seconds):.1f} at most"
    )


def exact(backups: Backups, position: str, rows: set[int]) -> float:
    """Restore to a position, compare the rows, and return the seconds that the restore took."""
    done = backups.verb("restore", backups.database, "--to", "scratch", "--at", position, "-o", "json").json
    there = {int(line) for line in backups.restored(f"SELECT {ROW} FROM shop.points").split()}
    assert there == rows, (
        f"the restore to {position} lacks {len(rows - there)} rows and has {len(there - rows)} extra rows"
    )
    backups.verb("restore", backups.database, "--to", "scratch", "--discard")
    return float(done["seconds"])


def to_the_second(backups: Backups, ledger: Ledger, moment: int) -> None:
    """Restore to a time (seconds since 1970), and check that no older row is missing and no newer one exists."""
    text = time.strftime("%Y-%m-%dT%H:%M:%S+00:00", time.gmtime(moment))
    backups.verb("restore", backups.database, "--to", "scratch", "--at", text)
    there = set(map(int, backups.restored(f"SELECT id FROM shop.points WHERE id >= {SPAN}").split()))
    backups.verb("restore", backups.database, "--to", "scratch", "--discard")
    shift = time.time() - time.monotonic()
    when = {each.number: each.moment + shift - moment for each in ledger.records() if each.kind == OK}
    late = {number for number, seconds in when.items() if seconds < -OFF} - there
    early = {number for number in there if when.get(number, 0.0) > OFF}
    assert not late, f"the restore to {text} lacks {len(late)} rows that were written before that time"
    assert not early, f"the restore to {text} has {len(early)} rows that were written after that time"
