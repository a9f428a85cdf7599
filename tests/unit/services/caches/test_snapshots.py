"""A cache that keeps its keys writes a log and has backups, unless the topology says otherwise."""

from pathlib import Path

import pytest

from cluster_cli.contract.snapshots import snapshots_by_name
from cluster_cli.contract.stores import Unsaved
from cluster_cli.render.load import TopologyError, parse
from cluster_cli.services.caches.snapshots import stores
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


def test_a_cache_whose_engine_the_backup_node_lacks_is_named() -> None:
    valkey = topology("engine: valkey")
    (store,) = stores(valkey)
    assert isinstance(store, Unsaved)
    assert "bak1 runs Debian 12, which has no valkey" in store.reason
    assert set(snapshots_by_name(valkey)) == {"locks"}
    with pytest.raises(TopologyError, match="bak1 cannot test backups of `sessions`"):
        topology("engine: valkey, backup: true")
