"""A service stops on all nodes before its data is replaced, and starts again in any case."""

import re

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.nodes.ssh import Answer
from cluster_cli.operations.backups import stopped_services
from cluster_cli.render.load import parse
from cluster_cli.services.caches.snapshots import snapshots
from cluster_cli.topology.backup import FileSet

HOST = Host("c1", "", (), {})
TOPOLOGY = parse("""
name: shop
network: {subnet: 10.0.0.0/24}
nodes: {c1: {address: 10.0.0.1}, c2: {address: 10.0.0.2}, c3: {address: 10.0.0.3}, bak1: {address: 10.0.0.4}}
caches: {sessions: {nodes: [c1, c2, c3], backup: true}}
backup: {nodes: [bak1]}
""")
[SNAPSHOTS] = snapshots(TOPOLOGY)
STARTS = ["start cluster-cache", "start cluster-sentinel"]


def commands(monkeypatch: pytest.MonkeyPatch, failing: str = "") -> list[str]:
    """Return a list that records the commands on the node. The command `failing` fails."""
    found: list[str] = []

    def run(host: Host, command: str, **_: object) -> Answer:
        found.extend(re.findall(r"(?:stop|start) [a-z-]+", command))
        return Answer(host.name, int(found[-1] == failing), "", "it is busy")

    monkeypatch.setattr(stopped_services.ssh, "run", run)
    return found


def test_sentinel_stops_first(monkeypatch: pytest.MonkeyPatch) -> None:
    found = commands(monkeypatch)
    with stopped_services.stopped([HOST], SNAPSHOTS):
        assert found == ["stop cluster-sentinel", "stop cluster-cache"]
    assert found[2:] == STARTS


@pytest.mark.parametrize("failing", ["stop cluster-cache", "start cluster-cache"])
def test_everything_starts_after_a_failure(monkeypatch: pytest.MonkeyPatch, failing: str) -> None:
    found = commands(monkeypatch, failing)
    with pytest.raises(ClusterError, match="cluster-cache does not"), stopped_services.stopped([HOST], SNAPSHOTS):
        assert failing.startswith("start")
    assert found[2:] == STARTS


def test_no_service_is_stopped_for_a_file_set(monkeypatch: pytest.MonkeyPatch) -> None:
    found = commands(monkeypatch)
    with stopped_services.stopped([HOST], FileSet(nodes=("c1",), paths=("/srv/www",))):
        pass
    assert found == []
