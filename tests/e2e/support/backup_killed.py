"""Restores into the running database that are killed, and then repeated or undone with --undo."""

from cluster_node.drill.verdict import OK

from .backup_lab import Backups
from .backup_shop import Shop

ROWS, PATIENCE = 200, 240
UNDO = ("restore", "main", "--undo", "--yes")


def check_killed_restore(
    shop: Shop, backups: Backups, stage: str, after: float, way: str, *, undo_killed: float | None = None
) -> None:
    """Kill a restore, finish or undo it, and check the rows on every node and the next backup.

    Args:
        stage: The stage in which the restore is killed.
        after: Seconds between the start of that stage and the kill.
        way: `again` repeats the restore, `undo` undoes it.
        undo_killed: If set, the undo is also killed after this number of seconds, and then repeated.
    """
    table = f"killed_{stage}_{after:g}_{way}".replace(".", "_")
    shop.say(f"CREATE TABLE {table} (id INT PRIMARY KEY)")
    shop.say(f"INSERT INTO {table} VALUES (1)")
    position, _ = shop.marker(table)
    shop.say(f"INSERT INTO {table} VALUES (2)")
    words = ("restore", "main", "--to", "cluster", "--at", position, "--yes")
    backups.killed(stage, *words, after=after)
    if way == "undo" and undo_killed is not None:
        backups.killed("start", *UNDO, after=undo_killed)
    backups.verb(*(words if way == "again" else UNDO))
    expected = {1} if way == "again" else {1, 2}
    assert shop.everywhere(table) == [expected] * len(shop.nodes)
    shop.say(f"INSERT INTO {table} VALUES (3)")
    if backups.stack.status()["databases"]["main"]["restore"]:
        backups.verb("restore", "main", "--confirm", "--yes")
    backups.run("--full")
    backups.verb("backup", "verify", "main")


def check_killed_node_restore(
    shop: Shop, backups: Backups, stage: str, after: float, way: str, node: str = "db3"
) -> None:
    """Kill the restore of one node, finish or undo it, and check that no node lacks a row."""
    table = f"alone_{stage}_{after:g}_{way}".replace(".", "_")
    words = ("restore", "main", "--node", node)
    with shop.ledger(table) as ledger:
        ledger.wait_for(ROWS, PATIENCE)
        backups.killed(stage, *words, "--yes", after=after)
        if way == "again" or backups.stack.status()["databases"]["main"]["restore"]:
            backups.verb(*words, *([] if way == "again" else ["--undo"]), "--yes")
        ledger.wait_for(ROWS, PATIENCE)
    if backups.stack.status()["databases"]["main"]["restore"]:
        backups.verb(*words, "--confirm", "--yes")
    backups.stack.settle(PATIENCE)
    there = shop.everywhere(table)
    assert there == [there[0]] * len(shop.nodes)
    assert {each.number for each in ledger.records() if each.kind == OK} <= there[0]
