"""A command finds its service and its instance from the user's arguments."""

from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.control.commands import Verb
from cluster_cli.control.table import find_target
from cluster_cli.render.load import parse

HEAD = "name: shop\nprovider: podman\nnodes: {a: {}, b: {}, c: {}, d: {}, e: {}, f: {}, g: {}}\n"
DATABASE, CACHE = "databases: {main: {nodes: [a, b, c]}}\n", "caches: {sessions: {nodes: [c, d, e]}}\n"
DATABASES = "databases: {main: {nodes: [a, b, c]}, stock: {nodes: [d, e, f]}}\n"


def workspace(sections: str) -> Any:
    return SimpleNamespace(topology=parse(HEAD + sections))


@pytest.mark.parametrize(
    ("sections", "name", "node", "found"),
    [
        (DATABASE + CACHE, "sessions", None, "sessions"),
        (DATABASE + CACHE, None, None, "main"),
        (DATABASE + CACHE, None, "c", "main"),
        (DATABASE + CACHE, None, "d", "sessions"),
        (DATABASES, None, "d", "stock"),
        (DATABASE, None, "typo", "main"),
        (CACHE, None, None, "sessions"),
    ],
)
def test_the_instance_is_given_or_inferred(sections: str, name: str | None, node: str | None, found: str) -> None:
    assert find_target(workspace(sections), "switchover", name, to=node).live.name == found


@pytest.mark.parametrize(
    ("sections", "verb", "name", "node", "text"),
    [
        (DATABASE, "switchover", "mian", None, "main"),
        (DATABASE, "rejoin", None, "g", "no database on g"),
        (DATABASES, "switchover", None, None, "several: main, stock"),
        (CACHE, "failover", "sessions", None, 'no database "sessions"'),
    ],
)
def test_an_unclear_instance_is_a_usage_error(
    sections: str, verb: Verb, name: str | None, node: str | None, text: str
) -> None:
    with pytest.raises(ClusterError, match=text) as caught:
        find_target(workspace(sections), verb, name, node)
    assert caught.value.code == Exit.USAGE
