"""Check that an interrupted restore of a running database can be completed or undone.

Each check kills `cluster restore`, and then either repeats the command or runs it with --undo.
"""

from cluster_node.drill.verdict import OK

from .backup_lab import Backups
from .backup_shop import Shop
from .command import kill_during_stage

ROWS, TIMEOUT = 200, 240
UNDO = ("restore", "main", "--undo", "--yes")


def check_killed_restore(
    shop: Shop, backups: Backups, stage: str, after: float, recovery: str, *, kill_undo_after: float | None = None
) -> None:
    """Kill a restore, finish or undo it, and check the rows on every node and the next backup.

    Args:
        stage: The stage (step) of `cluster restore` during which the command is killed.
        after: Seconds between the start of that stage and the kill.
        recovery: `again` repeats the restore, `undo` undoes it.
        kill_undo_after: If set, the undo is also killed after this number of seconds, and then repeated.
    """
    table = f"killed_{stage}_{after:g}_{recovery}".replace(".", "_")
    shop.execute(f"CREATE TABLE {table} (id INT PRIMARY KEY)")
    shop.execute(f"INSERT INTO {table} VALUES (1)")
    position, _ = shop.snapshot(table)
    shop.execute(f"INSERT INTO {table} VALUES (2)")
    args = ("restore", "main", "--to", "cluster", "--at", position, "--yes")
    killed = kill_during_stage(stage, (*args, "-C", backups.stack.folder), after)
    if recovery == "undo" and kill_undo_after is not None:
        backups.run_and_kill("start", *UNDO, after=kill_undo_after)
    if killed or recovery == "undo":
        backups.cli(*(args if recovery == "again" else UNDO))
    expected = {1} if recovery == "again" else {1, 2}
    assert shop.ids_per_node(table) == [expected] * len(shop.nodes)
    shop.execute(f"INSERT INTO {table} VALUES (3)")
    if backups.stack.status()["databases"]["main"]["restore"]:
        backups.cli("restore", "main", "--delete-previous", "--yes")
    backups.run("--full")
    backups.cli("backup", "verify", "main")
    if not killed:
        check_killed_restore(shop, backups, stage, sooner(after), recovery, kill_undo_after=kill_undo_after)


def check_killed_node_restore(
    shop: Shop, backups: Backups, stage: str, after: float, recovery: str, node: str = "db3"
) -> None:
    """Kill the restore of one node, finish or undo it, and check that no node lacks a row."""
    table = f"alone_{stage}_{after:g}_{recovery}".replace(".", "_")
    args = ("restore", "main", "--node", node)
    with shop.ledger(table) as ledger:
        ledger.wait_for(ROWS, TIMEOUT)
        killed = kill_during_stage(stage, (*args, "--yes", "-C", backups.stack.folder), after)
        if killed if recovery == "again" else backups.stack.status()["databases"]["main"]["restore"]:
            backups.cli(*args, *([] if recovery == "again" else ["--undo"]), "--yes")
        ledger.wait_for(ROWS, TIMEOUT)
    if backups.stack.status()["databases"]["main"]["restore"]:
        backups.cli(*args, "--delete-previous", "--yes")
    backups.stack.settle(TIMEOUT)
    ids_per_node = shop.ids_per_node(table)
    assert ids_per_node == [ids_per_node[0]] * len(shop.nodes)
    assert {record.number for record in ledger.records() if record.kind == OK} <= ids_per_node[0]
    if not killed:
        check_killed_node_restore(shop, backups, stage, sooner(after), recovery, node)


def sooner(after: float) -> float:
    """Return the delay for another try, after a fast machine has finished the restore before the kill."""
    assert after > 1, f"the restore ended within {after} s"
    return after / 2
