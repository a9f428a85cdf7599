"""The state of a cache is derived from the replies of its nodes."""

from typing import Any

import pytest

from cluster_cli.render.load import parse
from cluster_cli.services.caches.status import STATUS, describe_cache, rows

TOPOLOGY = parse("""
name: shop
network: {subnet: 10.0.0.0/24}
nodes: {c1: {address: 10.0.0.11}, c2: {address: 10.0.0.12}, c3: {address: 10.0.0.13}}
caches: {sessions: {nodes: [c1, c2, c3]}}
""")
SENTINEL = {"primary": "c2", "majority": True}


def problems(status: Any) -> Any:
    return STATUS.problems(TOPOLOGY, status)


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
        "c2: the server of cache `sessions` does not answer",
        "c3: the server of cache `sessions` does not answer",
    ]


@pytest.mark.parametrize(
    ("primary", "replica", "expected"),
    [
        ({"cannot_save": True}, {}, "its primary, c2, refuses writes, because it cannot save its data"),
        ({"lacks_replicas": True}, {}, "refuses writes, because it has too few connected replicas"),
        ({}, {"promotable": False}, "it cannot fail over, because no replica is known to have the data"),
        ({}, {"linked": False, "copying": "loading the data: 1.0 MiB"}, "is loading the data: 1.0 MiB"),
        ({}, None, "c1: the server of cache `sessions` does not answer"),
    ],
)
def test_a_cache_with_running_services_can_be_unhealthy(primary: Any, replica: Any, expected: str) -> None:
    other = {"server": None if replica is None else server() | replica, "sentinel": SENTINEL}
    status = document(c1=other, c2={"server": server(primary=True) | primary, "sentinel": SENTINEL}, c3=other)
    assert expected in next(problems(status)).text


@pytest.mark.parametrize(("answers", "expected"), [(True, "is unknown"), (False, "no node accepts writes")])
def test_an_unreachable_primary_is_down_only_if_the_sentinels_say_so(answers: bool, expected: str) -> None:
    other = {"server": server(), "sentinel": SENTINEL | {"primary_answers": answers}}
    status = document(c1=other, c2={}, c3=other)
    status["nodes"]["c2"]["reachable"] = False
    assert expected in next(problems(status)).text


def test_data_that_was_set_aside_is_shown() -> None:
    status = document(c1={"server": server() | {"kept_data": ["/data.before-1"]}}, c2={}, c3={})
    assert dict(rows(status["caches"]))["  earlier data"] == "c1:/data.before-1"


def test_replicas_at_the_other_site_are_not_said_to_lack_the_data() -> None:
    other = {"server": server(linked=False) | {"promotable": False}, "sentinel": SENTINEL}
    status = document(c1=other, c2={}, c3=other)
    status["caches"]["sessions"]["sites"] = {"east": ["c2"], "west": ["c1", "c3"]}
    assert not any("have the data" in problem.text for problem in problems(status))
