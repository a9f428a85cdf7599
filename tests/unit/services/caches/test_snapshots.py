"""A cache that keeps its keys writes a log and has backups, unless the topology says otherwise."""

from pathlib import Path

import pytest

from cluster_cli.contract.snapshots import snapshots_by_name
from cluster_cli.render.load import TopologyError, parse
from cluster_cli.services.caches.variables import redis_vars
from cluster_cli.topology.model import Topology

TEXT = """
name: shop
provider: podman
nodes: {{"n[1:3]": {{release: trixie}}, bak1: {{}}}}
caches: {{sessions: {{nodes: [n1, n2, n3], {}}}}}
coordination: {{locks: {{nodes: [n1, n2, n3]}}}}
backup: {{nodes: [bak1]}}
"""


def topology(fields: str) -> Topology:
    return parse(TEXT.format(fields), Path("topology.yml"))


@pytest.mark.parametrize(
    ("fields", "persistence", "backups"),
    [
        ("", "log", {"locks", "sessions"}),
        ("eviction: allkeys-lru", "snapshots", {"locks", "sessions"}),
        ("persistence: snapshots, backup: false", "snapshots", {"locks"}),
        ("persistence: 'off'", "off", {"locks"}),
    ],
)
def test_the_defaults_keep_the_keys(fields: str, persistence: str, backups: set[str]) -> None:
    assert redis_vars(topology(fields), "n1")["redis_persistence"] == persistence
    assert set(snapshots_by_name(topology(fields))) == backups


def test_a_backup_node_without_the_engine_is_refused() -> None:
    with pytest.raises(TopologyError, match=r"bak1 cannot test backups of `sessions`.*sessions\.backup: false"):
        topology("engine: valkey")
