"""Comparison of GTID positions for MariaDB and MySQL."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from cluster_cli.control.database.replication import logs
from cluster_node.mariadb import gtid
from cluster_node.mysql import positions

SERVERS = st.integers(1, 3)
LOGS = st.lists(SERVERS, max_size=12)  # the server that wrote each transaction of domain 1, in order


def history(log: list[int]) -> str:
    """Return gtid_binlog_state of a node with these transactions."""
    last = {server: number for number, server in enumerate(log, 1)}
    return ",".join(f"1-{server}-{number}" for server, number in last.items())


def position(log: list[int]) -> str:
    """Return gtid_binlog_pos of a node with these transactions."""
    return f"1-{log[-1]}-{len(log)}" if log else ""


@pytest.mark.parametrize("text", ["1-2", "1-2-x", "1-2-3-4", "nonsense"])
def test_an_invalid_position_is_refused(text: str) -> None:
    with pytest.raises(ValueError, match="not a GTID"):
        gtid.parse(text)


def test_parsed_positions_have_the_format_of_the_server() -> None:
    assert [str(parsed) for parsed in gtid.parse("0-1-5, 1-2-7\n")] == ["0-1-5", "1-2-7"]
    assert gtid.parse("") == ()


@given(LOGS, st.integers(0, 12))
def test_a_history_contains_all_earlier_positions(log: list[int], count: int) -> None:
    assert positions.contains(history(log), position(log[:count]))
    assert positions.missing_transactions(history(log[:count]), history(log)) == ()


@given(LOGS, LOGS, SERVERS)
def test_transactions_of_one_node_are_missing_on_others(common: list[int], other: list[int], server: int) -> None:
    others = [writer for writer in other if writer != server]
    own_log = [*common, server]
    assert not positions.contains(history([*common, *others]), position(own_log))
    assert positions.missing_transactions(history(own_log), history([*common, *others])) == (
        f"1-{server}-{len(own_log)}",
    )


def test_a_missing_range_is_described_by_its_ends() -> None:
    assert positions.missing_transactions("1-11-8,1-12-12", "1-11-10,1-12-9") == ("1-12-10 to 1-12-12",)


@given(LOGS, st.integers(0, 12))
def test_distance_is_the_number_of_missing_transactions(log: list[int], count: int) -> None:
    assert positions.distance(position(log), position(log[:count])) == len(log) - len(log[:count])
    assert positions.distance(position(log[:count]), position(log)) == 0


@given(st.lists(st.integers(0, 50), min_size=1))
def test_the_furthest_position_has_the_last_transaction(sequences: list[int]) -> None:
    texts = [f"1-1-{sequence}" if sequence else "" for sequence in sequences]
    assert positions.distance(positions.most_advanced(texts), "") == max(sequences)


FIRST, SECOND = "0b5ca31a-ea9f-11f1-b574-ba34a887460d", "0bbc6999-ea9f-11f1-abe1-fea3be504b05"
NUMBERS = st.sets(st.integers(1, 12))


def gtid_set_text(numbers: set[int], source: str = FIRST) -> str:
    """Return a GTID set in the format of a MySQL server."""
    return ":".join([source, *(str(number) for number in sorted(numbers))]) if numbers else ""


@given(NUMBERS, NUMBERS)
def test_gtid_sets_are_compared_as_sets(one: set[int], other: set[int]) -> None:
    assert positions.contains(gtid_set_text(one), gtid_set_text(other)) == (other <= one)
    assert positions.distance(gtid_set_text(one), gtid_set_text(other)) == len(one - other)
    assert bool(positions.missing_transactions(gtid_set_text(one), gtid_set_text(other))) == bool(one - other)


@given(NUMBERS, NUMBERS)
def test_applied_and_received_transactions_are_joined(one: set[int], other: set[int]) -> None:
    both = positions.combine((gtid_set_text(one), gtid_set_text(other)))
    assert positions.distance(both, "") == len(one | other)
    assert positions.contains(both, gtid_set_text(one))
    assert " " not in both


@given(st.lists(NUMBERS, min_size=1, max_size=4))
def test_nodes_have_diverged_unless_one_set_has_all_transactions(sets: list[set[int]]) -> None:
    texts, union = [gtid_set_text(numbers) for numbers in sets], set().union(*sets)
    if union in sets:
        assert positions.most_advanced(texts) == texts[sets.index(union)]
    else:
        with pytest.raises(positions.DivergedError):
            positions.most_advanced(texts)
    assert bool(positions.describe_divergence(dict(zip("abcd", texts, strict=False)))) == (union not in sets)


def test_missing_transactions_are_listed_by_their_source() -> None:
    one, other = f"{FIRST}:1-9,{SECOND}:1-3", f"{FIRST}:1-7"
    assert positions.missing_transactions(one, other) == (f"{FIRST}:8-9", f"{SECOND}:1-3")
    assert positions.describe_divergence({"db1": gtid_set_text({1, 2}), "db2": gtid_set_text({1, 3})}) == (
        f"db1 lacks {FIRST}:3",
        f"db2 lacks {FIRST}:2",
    )


@given(LOGS, st.integers(1, 12))
def test_the_history_up_to_a_position_is_complete(log: list[int], count: int) -> None:
    """The history ends at the position, and keeps the last GTID of each server that had stopped writing."""
    prefix = log[:count]
    earlier = gtid.history_until(history(log), position(prefix))
    assert ",".join(earlier[-1:]) == position(prefix)
    assert positions.contains(history(prefix), ",".join(earlier))
    stopped_writers = {server for server in prefix if server not in log[len(prefix) :]}
    assert {parsed.server for parsed in gtid.parse(",".join(earlier))} >= stopped_writers


def test_the_history_up_to_a_position_excludes_other_domains() -> None:
    assert gtid.history_until("9-1-4,1-1-7,1-2-9", "1-2-9") == ("1-1-7", "1-2-9")


@pytest.mark.parametrize(
    ("begins", "first", "leads"),
    [
        ("1-1-10", "", True),
        ("1-1-11", "", False),
        ("1-1-10,9-1-99", "", True),  # a domain that was not requested
        ("", "1-2-11", True),
        ("", "1-2-12", False),
        ("", "", True),  # the logs are empty
    ],
)
def test_logs_have_all_transactions_after_a_position(begins: str, first: str, leads: bool) -> None:
    assert gtid.has_all_after(begins, first, "1-1-10") == leads


@pytest.mark.parametrize(
    ("text", "found"),
    [
        ("#1 end_log_pos 285 CRC32 0xf0 \tGtid list []\n#2 CRC32 0x5a \tGTID 7-1-1 ddl\n", ("", "7-1-1")),
        ("#1 \tGtid list [7-1-753]\n# at 4\n#2 \tGTID 7-1-754 trans\n", ("7-1-753", "")),
        ("#1 \tGtid list [7-1-753,\n# 7-2-760]\n", ("7-1-753,7-2-760", "")),
        ("#1 \tGtid list []\n", ("", "")),
        ("ERROR: File not found\n", None),
        ("", None),
    ],
)
def test_the_first_position_of_a_binary_log_is_parsed(text: str, found: tuple[str, str] | None) -> None:
    assert logs.first_position(text) == found


def test_positions_of_both_engines_are_compared() -> None:
    assert positions.reaches("1-1-5,2-1-7", "2-9-7")
    assert not positions.reaches("1-1-5", "1-1-5,2-1-1")
    assert positions.reaches(f"{FIRST}:1-9", f"{FIRST}:1-4:6")
    assert not positions.reaches("", f"{FIRST}:1")
    assert positions.reaches("", "")


def test_positions_are_merged() -> None:
    assert positions.merge("1-1-5,3-1-1", "1-2-4,2-1-7") == "1-1-5,2-1-7,3-1-1"
    assert positions.merge(f"{FIRST}:1-3", f"{FIRST}:5-7,{SECOND}:1") == f"{FIRST}:1-3:5-7,{SECOND}:1"


def test_local_transactions_of_a_node_are_left_out() -> None:
    """For MariaDB, only the replicated GTID domain is kept. MySQL has no domains, so all its GTIDs are kept."""
    assert positions.in_domain("7-7-1,1-1-5, 1-2-6", 1) == "1-1-5,1-2-6"
    assert gtid.outside_domain("7-7-1,1-1-5, 1-2-6", 1) == "7-7-1"
    assert positions.in_domain(f"{FIRST.upper()}:1-3,\n {SECOND}:4", 7) == f"{FIRST}:1-3,{SECOND}:4"


def test_transactions_are_lost_if_the_database_continued_without_them() -> None:
    target, diverged, lagging = f"{FIRST}:1-9", f"{FIRST}:1-8,{SECOND}:1", f"{FIRST}:1-8"
    assert positions.is_lost(target, [diverged], [diverged, lagging])
    assert not positions.is_lost(target, [lagging], [lagging]), "a node can still receive the transactions"
    assert not positions.is_lost(target, [diverged], [diverged, target]), "one node still has the transactions"
    assert not positions.is_lost(target, [], [diverged])
    assert positions.is_lost("1-1-9", ["1-2-9"], ["1-2-9"]), "MariaDB reused the sequence number"
    assert not positions.is_lost("1-1-9", ["1-1-8"], ["1-1-8"])
