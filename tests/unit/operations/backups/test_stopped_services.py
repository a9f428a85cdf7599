"""A service stops on all nodes before its data is replaced, and starts again even after a failure."""

import re

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.nodes.ssh import CommandResult
from cluster_cli.operations.backups import stopped_services
from cluster_cli.render.load import parse
from cluster_cli.services.caches.snapshots import stores
from cluster_cli.topology.backup import FileSet

HOST = Host("c1", "", (), {})
TOPOLOGY = parse("""
name: shop
network: {subnet: 10.0.0.0/24}
nodes: {c1: {address: 10.0.0.1}, c2: {address: 10.0.0.2}, c3: {address: 10.0.0.3}, bak1: {address: 10.0.0.4}}
caches: {sessions: {nodes: [c1, c2, c3], backup: true}}
backup: {nodes: [bak1]}
""")
[SNAPSHOTS] = stores(TOPOLOGY)
STARTS = ["start cluster-cache", "start cluster-sentinel"]


def record_commands(monkeypatch: pytest.MonkeyPatch, failing: str = "") -> list[str]:
    """Return a list that records the commands on the node. The command `failing` fails."""
    recorded: list[str] = []

    def run(host: Host, command: str, **_: object) -> CommandResult:
        recorded.extend(re.findall(r"(?:stop|start) [a-z-]+", command))
        return CommandResult(host.name, int(recorded[-1] == failing), "", "it is busy")

    monkeypatch.setattr(stopped_services.ssh, "run", run)
    return recorded


def test_sentinel_stops_first(monkeypatch: pytest.MonkeyPatch) -> None:
    recorded = record_commands(monkeypatch)
    with stopped_services.service_stopped([HOST], SNAPSHOTS):
        assert recorded == ["stop cluster-sentinel", "stop cluster-cache"]
    assert recorded[2:] == STARTS


@pytest.mark.parametrize("failing", ["stop cluster-cache", "start cluster-cache"])
def test_everything_starts_after_a_failure(monkeypatch: pytest.MonkeyPatch, failing: str) -> None:
    recorded = record_commands(monkeypatch, failing)
    with (
        pytest.raises(ClusterError, match="cluster-cache failed to"),
        stopped_services.service_stopped([HOST], SNAPSHOTS),
    ):
        assert failing.startswith("start")
    assert recorded[2:] == STARTS


def test_no_service_is_stopped_for_a_file_set(monkeypatch: pytest.MonkeyPatch) -> None:
    recorded = record_commands(monkeypatch)
    with stopped_services.service_stopped([HOST], FileSet(nodes=("c1",), paths=("/srv/www",))):
        pass
    assert recorded == []
