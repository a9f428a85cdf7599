"""A load balancer as found on one machine."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from cluster_cli.operations.adopt.source import Left, SourceLine, plain


@dataclass
class Balancer:
    """A load balancer that was found on one machine, in the terms of the topology.

    Attributes:
        node: The name of the machine.
        settings: The fields of the load balancer in the topology.
        left: The configuration lines that the user must review.
        ports: The ports of sections that were copied to `config`, each with its line. The firewall must open them.
    """

    node: str
    settings: dict[str, Any]
    left: list[Left] = field(default_factory=list)
    ports: dict[int, SourceLine] = field(default_factory=dict)

    @property
    def frontends(self) -> dict[str, Any]:
        """Return the frontends of the load balancer by name."""
        found: dict[str, Any] = self.settings["frontends"]
        return found

    def same(self, other: "Balancer") -> bool:
        """Return whether another machine has the same configuration."""
        return bool(plain(self.settings) == plain(other.settings))


def used_backends(frontends: Mapping[str, Any], config: str = "") -> set[str]:
    """Return the names of the backends that frontends, routes and `config` fields refer to.

    `config` is the `config` field of the load balancer itself. Every word in such a field counts as a name.
    """
    found: set[str] = set(config.split())
    for each in plain(frontends).values():
        found |= {each.get("backend", ""), *(route["backend"] for route in each.get("routes", ()))}
        found |= set(each.get("config", "").split())
    return found
