"""The state of a cache is derived from the replies of its nodes."""

from typing import Any

from cluster_cli.render.load import parse
from cluster_cli.services.caches.status import describe_cache, problems, rows

TOPOLOGY = parse("""
name: shop
network: {subnet: 10.0.0.0/24}
nodes: {c1: {address: 10.0.0.11}, c2: {address: 10.0.0.12}, c3: {address: 10.0.0.13}}
caches: {sessions: {nodes: [c1, c2, c3]}}
""")
SENTINEL = {"primary": "c2", "majority": True}


def server(*, primary: bool = False, linked: bool = True) -> dict[str, Any]:
    return {"primary": primary, "linked": linked, "used_bytes": 50, "limit_bytes": 100}


def document(**replies: Any) -> dict[str, Any]:
    row = describe_cache(TOPOLOGY, TOPOLOGY.caches["sessions"], replies)
    return {"caches": {"sessions": row}, "nodes": {node: {"reachable": True} for node in replies}}


def test_a_healthy_cache_has_no_problems() -> None:
    status = document(
        c1={"server": server(), "sentinel": SENTINEL},
        c2={"server": server(primary=True), "sentinel": SENTINEL},
        c3={"server": server(), "sentinel": None},
    )
    assert status["caches"]["sessions"]["primary"] == "c2"
    assert list(problems(status)) == []
    assert dict(rows(status["caches"]))["cache sessions"] == "c1 replica, c2 primary, c3 replica"


def test_problems_name_what_is_missing() -> None:
    status = document(c1={"server": server(linked=False), "sentinel": None}, c2={}, c3={})
    assert [problem.text for problem in problems(status)] == [
        "cache sessions: no node accepts writes",
        "cache sessions: its Sentinels have no majority, so it cannot fail over",
        "c1: this replica of cache `sessions` is not connected to the primary",
    ]
