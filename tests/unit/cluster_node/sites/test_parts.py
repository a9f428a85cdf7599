"""Helpers of the controller for databases with two sites.

A site starts a new "history" each time it begins to accept writes. The "record" says which site is active. "Saved
writes" are writes that only one site has, and that were exported to a file.
"""

from dataclasses import asdict

import pytest

from cluster_node.base import site_permit
from cluster_node.sites import store
from cluster_node.sites.decisions import last_agreement
from cluster_node.sites.delay import Delay
from cluster_node.sites.extra_writes import Summary, skip_history_writes
from cluster_node.sites.record import Record
from cluster_node.sites.state import History, NodeState, Receiver, last_common_position, shares_history


def node_state(history, sequence, **ancestors):
    forks = {name: f"1-1-{last}" for name, last in ancestors.items()}
    return NodeState("n", "s", member=True, position=f"1-1-{sequence}", history=History(history, "s", "g", forks))


@pytest.mark.parametrize(
    ("own", "source", "same_line", "common"),
    [
        (node_state("a", 5), node_state("a", 9), True, "1-1-5"),
        (node_state("a", 7), node_state("b", 20, a=7), True, "1-1-7"),
        (node_state("a", 8), node_state("b", 20, a=7), False, "1-1-7"),
        (node_state("a", 3), node_state("c", 20, a=7, b=9), True, "1-1-3"),
        (node_state("x", 12, a=10), node_state("b", 20, a=7), False, "1-1-7"),
        (node_state("x", 5), node_state("b", 20, a=7), False, None),
    ],
    ids=["behind", "at the fork", "past the fork", "two histories behind", "reopened alone", "unrelated"],
)
def test_histories_show_where_two_sites_diverged(own, source, same_line, common):
    assert (shares_history(own, source), last_common_position(own, source)) == (same_line, common)


def test_unknown_keys_of_a_newer_release_are_ignored_in_a_state():
    state = NodeState("n", "s", members=("n",), history=History("a", "s", "g"), receiver=Receiver("m", True, True))
    assert NodeState.from_json(asdict(state) | {"members": ["n"], "newer": 1}) == state


@pytest.mark.parametrize(
    ("agreed", "expected"),
    [({"w1": 9}, 0), ({"w1": 9, "w2": 7}, 7), ({"w1": 9, "w2": 7, "w3": 8}, 8), ({"w1": 9, "witness": 5}, 5)],
)
def test_a_lease_needs_the_witness_or_a_majority_of_the_other_site(agreed, expected):
    assert last_agreement(agreed, ["w1", "w2", "w3"], ["witness"]) == expected


def test_the_delay_is_the_age_of_the_last_position_that_was_reached():
    delay = Delay()
    for at in (10, 11, 12):
        delay.record_report(at, f"1-1-{at * 10}")
    assert delay.seconds(13) is None
    delay.record_position("1-1-115")
    assert (delay.seconds(20), delay.silence(20), delay.backlog("1-1-115")) == (9, 8, 5)


def test_only_a_newer_record_is_stored(tmp_path, monkeypatch):
    monkeypatch.setattr(store, "STATE_FOLDER", str(tmp_path))
    first = store.read_record("main")
    assert first == Record("main")
    moving = first.moved_to("main-west", now=0)  # a wrong clock must not make a record older
    for record in (moving.next_step(alone=False), moving, first):
        store.keep_newer("main", record)
    assert store.read_record("main") == Record("main-west", term=1, step=1, alone=False)


def test_an_expired_permit_fails_the_write_check_but_not_the_read_check(tmp_path, monkeypatch):
    monkeypatch.setattr(site_permit, "PERMIT_FILE", str(tmp_path / "permit"))
    assert site_permit.is_permitted("/write")
    site_permit.write_permit(site_permit.seconds_since_boot() - 1, None)
    assert (site_permit.is_permitted("/write"), site_permit.is_permitted("/read")) == (False, True)


def test_saved_writes_are_counted_and_their_gtids_are_removed():
    lines = [
        b"#261225 22:50:01 server id 11  end_log_pos 42 CRC32 0x1 \tGTID 7-11-9 trans\n",
        b"/*!100001 SET @@session.gtid_domain_id=7*//*!*/;\n",
        b"/*!100001 SET @@session.server_id=11*//*!*/;\n",
        b"/*!100001 SET @@session.gtid_seq_no=9*//*!*/;\n",
        b"### INSERT INTO `shop`.`orders`\n",
        b"### DELETE FROM `shop`.`carts`\n",
        b"#261225  2:50:02 server id 11  end_log_pos 84 CRC32 0x1 \tGTID 7-11-10 ddl\n",
    ]
    summary = Summary(7)
    assert list(summary.count(lines)) == [lines[0], *lines[4:]]
    assert (summary.transactions, summary.schema_changes) == (2, 1)
    assert summary.rows == {"shop.orders": {"insert": 1}, "shop.carts": {"delete": 1}}


def test_saved_mysql_writes_are_counted_and_their_gtids_are_removed():
    header = b"#261225 22:50:01 server id 11  end_log_pos 42 CRC32 0x1 \tGTID\tlast_committed=4\trbr_only=%s\t\n"
    lines = [
        header % b"yes",
        b"### UPDATE `shop`.`orders`\n",
        header % b"no",
        b"SET @@SESSION.GTID_NEXT= '6f1b6f9a-8f0c-5f6f-9a53-0a4a52f0c0de:9'/*!*/;\n",
    ]
    summary = Summary(7)
    assert list(summary.count(lines)) == [*lines[:3], b"SET @@SESSION.GTID_NEXT= 'AUTOMATIC'/*!*/;\n"]
    assert (summary.transactions, summary.schema_changes, summary.rows) == (2, 1, {"shop.orders": {"update": 1}})


def test_saved_writes_leave_out_the_history_of_the_site():
    def transaction(number, table):
        start = f"#261225 22:50:01 server id 11  end_log_pos 42 \tGTID 7-11-{number} trans\n"
        return [
            start,
            "START TRANSACTION\n",
            f"#261225 \tTable_map: {table} mapped\n",
            "BINLOG\n",
            "COMMIT/*!*/;\n",
        ]

    history, order = transaction(9, "`mysql`.`cluster_site`"), transaction(10, "`shop`.`orders`")
    schema_change = [order[0].replace("trans", "ddl"), "DROP TABLE carts\n"]
    kept = skip_history_writes(line.encode() for line in (*schema_change, *history, *order, *schema_change))
    assert b"".join(kept).decode() == "".join((*schema_change, history[0], *order, *schema_change))
