"""The test rows of a drill are read from every node of a database."""

from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.control.database.drill import client
from cluster_cli.operations.drills.catalogue import all_clients, is_measured, list_drills
from cluster_cli.render.load import parse
from cluster_cli.topology.site_pairs import pairs
from tests.paths import ROOT

TOPOLOGY = parse((ROOT / "tests/golden/inventories/two-sites.yml").read_text())
PAIR = next(iter(pairs(TOPOLOGY).values()))
CLIENT = f"database {PAIR.first}"


def test_both_sites_are_read_and_a_node_that_fails_is_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    nodes = [node for site in PAIR.sites for node in TOPOLOGY.databases[site].nodes]
    rows = dict.fromkeys(nodes[:-1], frozenset({1})) | {nodes[-1]: None}
    monkeypatch.setattr(client, "rows_on_node", lambda _live, node: rows[node])
    workspace: Any = SimpleNamespace(topology=TOPOLOGY)
    [declared] = [row for row in all_clients(TOPOLOGY) if row.name == CLIENT]
    assert client.DrillControl(workspace, declared).read({1}) == rows


def test_the_second_site_is_measured_by_the_client_of_the_first() -> None:
    target = next(
        drill.target for drill in list_drills(TOPOLOGY) if drill.target.name == f"database/{PAIR.second}"
    )
    assert is_measured(TOPOLOGY, target, [CLIENT])
    assert not is_measured(TOPOLOGY, target, [])
