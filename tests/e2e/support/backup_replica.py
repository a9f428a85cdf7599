"""Restore of the replica db2 from a backup while the primary db1 keeps running, with MariaDB or MySQL."""

import time
from functools import partial

from cluster_node.drill.verdict import OK

from .backup_lab import Backups
from .backup_shop import Shop
from .command import wait_for

ROWS, PATIENCE = 200, 240
WORDS = ("restore", "main", "--node", "db2")


def check_replica_restore(shop: Shop, backups: Backups) -> None:
    """Restore a damaged replica, kill the restore once, and check that the replica has all acknowledged rows."""
    with shop.ledger("rotten") as ledger:
        ledger.wait_for(ROWS, PATIENCE)
    # The writers stay stopped during the restore. Otherwise their writes would wait for the replica, and
    # reconnecting clients would use up all connections.
    assert "db1 takes the writes" in backups.verb("restore", "main", "--node", "db1", "--yes", code=1).err
    backups.rot("db2")
    output = backups.verb(*WORDS, "--dry-run").err
    assert "no full copy is needed" in output, output
    backups.killed("exchange", *WORDS, "--yes", after=0.5)
    done = backups.verb(*WORDS, "--yes", "-o", "json").json
    print(f"db2 after {done['seconds']} s: {done['stages']}, from {done['node']}")
    with shop.ledger("after") as later:
        later.wait_for(ROWS, PATIENCE)  # the primary acknowledges writes only while it has a replica
    for table, written in (("rotten", ledger), ("after", later)):
        wait_for(f"all rows of {table} on the replica", partial(both_have_the_same, shop, table), PATIENCE)
        assert {each.number for each in written.records() if each.kind == OK} <= shop.everywhere(table)[1]


def both_have_the_same(shop: Shop, table: str) -> bool:
    """Return whether a table has the same rows on both nodes."""
    primary, replica = shop.everywhere(table)
    return primary == replica


def check_refusal_without_binlogs(shop: Shop, backups: Backups) -> None:
    """Check that a restore is refused if the primary no longer has the binary logs after the last backup."""
    backups.fetched_beyond(time.time())
    with backups.nothing_fetched(shop.nodes):
        shop.say("CREATE TABLE purged (id INT PRIMARY KEY)")
        backups.purge("db1")
        done = backups.verb(*WORDS, "--yes", code=1)
    assert "no longer has the binary logs after it" in done.err
    assert "cluster rejoin db2 --clone" in done.err
    assert backups.stack.status()["databases"]["main"]["restore"] is None
    backups.stack.settle(PATIENCE)
    backups.fetched_beyond(time.time())  # from the replica, which has all binary logs
