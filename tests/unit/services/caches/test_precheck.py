"""Nodes leave a cache one at a time, and only if the cache keeps its data."""

import hashlib
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.render.load import parse
from cluster_cli.services.caches.precheck import check_caches

DIGEST = hashlib.sha256(b"password").hexdigest()


def check(
    nodes: str, running: str, *, cache: str = "sessions", unknown: tuple[str, ...] = (), digest: str = DIGEST
) -> None:
    """Run the precheck for a change of a cache's nodes. Raises ClusterError if the change is refused.

    Args:
        nodes: The nodes of the cache in the topology.
        running: The nodes that run the cache now.
    """
    topology = parse(f"""
name: shop
network: {{subnet: 10.0.0.0/24}}
nodes: {{{", ".join(f"c{i}: {{address: 10.0.0.{i}}}" for i in range(1, 7))}}}
caches: {{sessions: {{nodes: [{nodes}]}}}}
""")
    replies: dict[str, Any] = {f"c{i}": {"cache": "", "unknown": [], "passwords": []} for i in range(1, 7)}
    replies |= {
        node: {"cache": cache, "unknown": list(unknown), "passwords": [digest]} for node in running.split()
    }
    check_caches(topology, replies, {"cache_sessions.cluster": ["password"]})


@pytest.mark.parametrize(
    ("nodes", "running"),
    [
        ("c1, c2, c3", ""),
        ("c1, c2, c3", "c1 c2 c3"),
        ("c1, c2, c3, c4", "c1 c2 c3"),
        ("c1, c2, c4", "c1 c2 c3"),
        ("c1, c2, c4", "c1 c2"),  # c3 failed
    ],
)
def test_safe_changes_are_accepted(nodes: str, running: str) -> None:
    check(nodes, running)


@pytest.mark.parametrize(
    ("nodes", "running", "text"),
    [
        ("c4, c5, c6", "c1 c2 c3", "c1 and c2 and c3 cannot leave cache `sessions` at the same time"),
        ("c1, c4, c5", "c1 c2 c3", "c2 and c3 cannot leave"),
        ("c1, c3, c4", "c1 c2", "c2 cannot leave cache `sessions` yet"),
    ],
)
def test_changes_that_could_lose_data_are_refused(nodes: str, running: str, text: str) -> None:
    with pytest.raises(ClusterError, match=text):
        check(nodes, running)


def test_renaming_a_cache_is_refused_because_it_would_lose_its_data() -> None:
    message = "c1 runs cache `old`, and would start cache `sessions` without the existing data"
    with pytest.raises(ClusterError, match=message):
        check("c1, c2, c3", "c1 c2 c3", cache="old")


def test_a_cache_member_that_is_not_in_the_topology_is_an_error() -> None:
    with pytest.raises(ClusterError, match="c9 still runs cache `sessions`"):
        check("c1, c2, c3", "c1 c2 c3", unknown=("c9",))


def test_an_edited_password_is_refused() -> None:
    with pytest.raises(ClusterError, match=r"do not know the value of the secret cache_sessions\.cluster"):
        check("c1, c2, c3", "c1 c2 c3", digest="other")
