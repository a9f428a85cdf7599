"""The index template, the removal of old indexes, and the refill."""

import time
from dataclasses import dataclass, field
from typing import Any

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.base.log_index import INDEX_FORMAT, TEMPLATE
from cluster_node.opensearch import indexes

SETTINGS = {"replicas": 1, "keep_days": 2, "members": 3}


@dataclass
class Server:
    """Answers the requests of the module."""

    template: Any = None
    health: dict[str, str] = field(default_factory=dict)
    nodes: int = 3

    def request(self, method: str, path: str, body: Any = None, **_: Any) -> Any:
        if path == TEMPLATE:
            self.template = body or self.template
            return self.template and {"index_templates": [{"index_template": self.template}]}
        if method == "DELETE":
            del self.health[path[1:]]
        if path.startswith("/_cat"):
            return [{"index": name, "health": health} for name, health in self.health.items()]
        return {"number_of_nodes": self.nodes, "initializing_shards": 0}


@pytest.fixture
def server(monkeypatch: pytest.MonkeyPatch) -> Server:
    monkeypatch.setattr(indexes, "request", (fake := Server()).request)
    return fake


def test_a_plan_writes_nothing_and_a_second_run_changes_nothing(server: Server) -> None:
    assert indexes.set_up(SETTINGS, "look")["actions"] == ["fill the log index"]
    assert server.template is None
    assert [indexes.set_up(SETTINGS, "write")["actions"] for _ in range(2)] == [["fill the log index"], []]


@pytest.mark.usefixtures("server")
@pytest.mark.parametrize(
    ("change", "refills"), [({"replicas": 2}, False), ({"keep_days": 1}, False), ({"keep_days": 3}, True)]
)
def test_only_a_longer_retention_needs_the_logs_again(change: dict[str, int], refills: bool) -> None:
    indexes.set_up(SETTINGS, "write")
    before = indexes.stored_notes()["generation"]
    assert indexes.set_up(SETTINGS | change, "write")["actions"]
    assert (indexes.stored_notes()["generation"] != before) == refills


def test_an_index_stays_while_it_has_a_record_to_keep(server: Server) -> None:
    days = [time.strftime(INDEX_FORMAT, time.gmtime(time.time() - age * 86400)) for age in range(5)]
    server.health = dict.fromkeys([*days, "cluster-logs-2001-mine"], "green")
    indexes.expire(SETTINGS)
    assert list(server.health) == [*days[:3], "cluster-logs-2001-mine"]


def test_a_refill_deletes_a_lost_index_only_if_no_node_can_bring_it_back(server: Server) -> None:
    server.health, server.nodes = {"a": "red", "b": "yellow"}, 2
    with pytest.raises(RefusedError, match="a may come back"):
        indexes.refill(SETTINGS)
    server.nodes = 3
    assert indexes.refill(SETTINGS) == indexes.stored_notes()["generation"]
    assert list(server.health) == ["b"]
