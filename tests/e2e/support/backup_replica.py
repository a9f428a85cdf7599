"""Check that the replica db2 can be restored from a backup while the primary db1 keeps running.

The checks work with both MariaDB and MySQL.
"""

import time
from functools import partial

from cluster_node.drill.verdict import OK

from .backup_lab import Backups
from .backup_shop import Shop
from .command import wait_for

ROWS, TIMEOUT = 200, 240
RESTORE_ARGS = ("restore", "main", "--node", "db2")


def check_replica_restore(shop: Shop, backups: Backups) -> None:
    """Restore a damaged replica, kill the restore once, and check that the replica has all acknowledged rows."""
    with shop.ledger("rotten") as ledger:
        ledger.wait_for(ROWS, TIMEOUT)
    # The test clients stay stopped during the restore. Otherwise their writes would wait for the replica, and
    # reconnecting clients would use up all connections.
    assert "db1 accepts writes" in backups.cli("restore", "main", "--node", "db1", "--yes", code=1).err
    backups.corrupt_data("db2")
    output = backups.cli(*RESTORE_ARGS, "--dry-run").err
    assert "no full copy is needed" in output, output
    backups.run_and_kill("exchange", *RESTORE_ARGS, "--yes", after=0.5)
    result = backups.cli(*RESTORE_ARGS, "--yes", "-o", "json").json
    print(f"db2 after {result['seconds']} s: {result['stages']}, from {result['node']}")
    with shop.ledger("after") as later_ledger:
        later_ledger.wait_for(ROWS, TIMEOUT)  # the primary acknowledges writes only while it has a replica
    for table, table_ledger in (("rotten", ledger), ("after", later_ledger)):
        wait_for(f"all rows of {table} on the replica", partial(replica_matches_primary, shop, table), TIMEOUT)
        assert {record.number for record in table_ledger.records() if record.kind == OK} <= shop.ids_per_node(
            table
        )[1]


def replica_matches_primary(shop: Shop, table: str) -> bool:
    """Return whether a table has the same rows on both nodes."""
    primary, replica = shop.ids_per_node(table)
    return primary == replica


def check_refusal_without_binlogs(shop: Shop, backups: Backups) -> None:
    """Check that a restore is refused if the primary has purged the binary logs that follow the last backup."""
    backups.wait_for_binlogs(time.time())
    with backups.sources_stopped(shop.nodes):
        shop.execute("CREATE TABLE purged (id INT PRIMARY KEY)")
        backups.purge_binlogs("db1")
        result = backups.cli(*RESTORE_ARGS, "--yes", code=1)
    assert "no longer has the binary logs after it" in result.err
    assert "cluster rejoin db2 --clone" in result.err
    assert backups.stack.status()["databases"]["main"]["restore"] is None
    backups.stack.settle(TIMEOUT)
    backups.wait_for_binlogs(time.time())  # the binary logs now come from the replica, which has all of them
