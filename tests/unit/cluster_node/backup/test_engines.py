"""Commands that differ between the engines."""

from cluster_node.backup.engines import ENGINES

A, B = "3e11fa47-71ca-11e1-9e33-c80aa9429562", "99999999-2222-3333-4444-555555555555"
MARIADB, MYSQL = ENGINES["mariadb"], ENGINES["mysql"]


def test_mariadb_logs_are_read_from_a_position() -> None:
    args = MARIADB.replay_command("9-1-5", "7-7-1,9-1-3", 9, "9-1-8", "", last=True)
    assert args[2:] == ["--do-domain-ids=9", "--start-position=9-1-5,7-7-1", "--stop-position=9-1-8"]
    assert "--stop-position=9-1-8" not in MARIADB.replay_command("9-1-5", "", 9, "9-1-8", "", last=False)


def test_mysql_transactions_are_selected_by_gtid() -> None:
    """The replay selects MySQL transactions by their GTIDs, instead of stopping at a position in the log.

    Group members commit in different orders, so an unwanted transaction can precede a needed one in the log.
    """
    args = MYSQL.replay_command(f"{A}:1-5", "", 0, f"{A}:1-8", "", last=False)
    assert args[2:] == [f"--exclude-gtids={A}:1-5", f"--include-gtids={A}:1-8"]
    stop = "2026-11-28 09:00:00"
    assert MYSQL.replay_command("", "", 0, "", stop, last=True)[2:] == [f"--stop-datetime={stop}"]


def test_mysql_server_reports_the_position_of_a_copy() -> None:
    assert MYSQL.position(lambda _sql: [[f"{A}:1-5,"], [f"{B}:1"]], "") == f"{A}:1-5,{B}:1"
    assert MARIADB.position(lambda _sql: [], "9-1-5") == "9-1-5"
