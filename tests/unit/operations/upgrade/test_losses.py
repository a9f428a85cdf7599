"""No command deletes the last tested backups. Any other data is listed for the user before it is deleted."""

from typing import Any

import pytest

from cluster_cli.operations.upgrade.losses import backups_only_on, data_only_on_node
from cluster_cli.operations.upgrade.releases import describe_data_at_risk
from cluster_cli.render.load import parse
from tests.paths import ROOT

from .three_tier import TOPOLOGY, document

DONE, NEVER = {"at": "2026-12-01T10:00:00+00:00"}, {"at": None}
TESTED, UNTESTED, NONE = (
    {"copies": copies, "proof": proof} for copies, proof in ((DONE, DONE), (DONE, NEVER), (NEVER, NEVER))
)


def backup_status(first: Any, second: Any, *down: str) -> tuple[Any, dict[str, bool]]:
    return {"main": {"web1": first, "web2": second}}, {node: node not in down for node in TOPOLOGY.nodes}


@pytest.mark.parametrize(
    ("second", "lost"),
    [(TESTED, []), (UNTESTED, ["main"]), (NONE, ["main"])],
)
def test_only_tested_backups_of_other_nodes_count(second: Any, lost: list[str]) -> None:
    """Removing web1 loses the database's backups, unless web2 has backups that passed a restore test.

    It is not enough that web2 is a backup node, because backup nodes do not copy backups from each other.
    """
    assert backups_only_on(*backup_status(TESTED, second), "web1") == lost


def test_a_node_without_backups_loses_none() -> None:
    assert backups_only_on(*backup_status(NONE, NONE), "web1") == []
    # a node that is down might have backups
    assert backups_only_on(*backup_status(NONE, NONE, "web1"), "web1") == ["main"]
    assert backups_only_on(*backup_status(TESTED, TESTED), "db1") == []


def test_both_backup_nodes_are_not_removed_together() -> None:
    assert backups_only_on(*backup_status(TESTED, TESTED), "web1", "web2") == ["main"]


def test_backup_nodes_of_a_lab_keep_their_release() -> None:
    assert (
        describe_data_at_risk(TOPOLOGY, document() | {"backups": backup_status(TESTED, TESTED)[0]}, "web1")
        == "its backups"
    )


def test_logs_and_metrics_are_listed_only_if_no_other_node_has_them() -> None:
    text = (ROOT / "inventories/three-tier/topology.yml").read_text()
    topology = parse(text + "logs: {nodes: [web1]}\nmonitoring: {nodes: [web1, web2]}\n")
    assert list(data_only_on_node(topology, "web1")) == ["the collected logs of all nodes"]
