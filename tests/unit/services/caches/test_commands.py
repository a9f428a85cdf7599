"""Further commands of a cache's account."""

import pytest

from cluster_cli.render.load import parse
from cluster_cli.services.caches.commands import objection
from cluster_cli.services.caches.variables import redis_vars


def test_commands_reach_the_role_as_acl_names() -> None:
    topology = parse("""
name: shop
network: {subnet: 10.0.0.0/24}
nodes: {c1: {address: 10.0.0.11}, c2: {address: 10.0.0.12}, c3: {address: 10.0.0.13}}
caches: {sessions: {nodes: [c1, c2, c3], accounts: {shop: {commands: [CLIENT LIST, config|get, Keys]}}}}
""")
    assert redis_vars(topology, "c1")["redis_accounts"][0]["commands"] == ["client|list", "config|get", "keys"]


@pytest.mark.parametrize(
    ("command", "words"),
    [
        ("CONFIG SET", "is reserved"),
        ("replicaof", "is reserved"),
        ("CONFIG", "use one of CONFIG GET, CONFIG RESETSTAT"),
        ("CLIENT LSIT", 'did you mean "CLIENT LIST"'),
        ("GET key", "is not a command"),
    ],
)
def test_dangerous_and_unknown_commands_are_refused(command: str, words: str) -> None:
    assert words in " ".join(objection(command) or ())
