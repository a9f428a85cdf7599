"""Choose the primary from which the new nodes of a cache (Redis or Valkey) replicate."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


class UnknownPrimaryError(Exception):
    """Raised if the data of the cache might be on a node that did not respond."""


def choose_primary(states: Mapping[str, Mapping[str, Any]], servers: Mapping[str, str]) -> str:
    """Return the address of the primary.

    This is the primary that the Sentinels report, or else a server that has data. If all servers are new, the
    first server is chosen. Raises UnknownPrimaryError if the data might be on a server that did not respond.

    Args:
        states: The state of each node, by name.
        servers: The address of each server, by the name of its node.
    """
    for state in states.values():
        if state["primary"]:
            return str(state["primary"])
    with_data = [node for node in servers if node in states and states[node]["used"]]
    if not with_data and (missing := [node for node in servers if node not in states]):
        raise UnknownPrimaryError(
            f"{', '.join(missing)} did not take part in this run, and may have the data of the cache. Next: "
            "cluster up --only caches, when all nodes respond. If one is lost, remove it from the topology first"
        )
    return servers[with_data[0] if with_data else next(iter(servers))]
