"""Results that are computed from a topology are cached as long as the topology exists."""

import gc

from cluster_cli.render.load import parse
from cluster_cli.topology import cache
from cluster_cli.topology.model import Topology

TEXT = "name: shop\nprovider: podman\nnodes: {a: {}, b: {}}\n"
calls: list[str] = []


@cache.cached_per_topology
def greeting(topology: Topology, word: str = "hello") -> list[str]:
    calls.append(word)
    return [word, topology.name]


def test_a_function_runs_once_for_each_topology_and_argument() -> None:
    topology = parse(TEXT)
    assert greeting(topology) is greeting(topology)
    assert greeting(topology, "bye") == ["bye", "shop"]
    assert greeting(topology.model_copy(update={"name": "other"})) == ["hello", "other"]
    assert calls == ["hello", "bye", "hello"]


def test_results_are_deleted_with_their_topology() -> None:
    gc.collect()
    before = set(cache._results)
    topology = parse(TEXT)
    greeting(topology)
    assert set(cache._results) - before
    del topology
    gc.collect()
    assert set(cache._results) <= before
