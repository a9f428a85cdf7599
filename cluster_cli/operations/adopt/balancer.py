"""Describe a load balancer as it was found on one machine."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from cluster_cli.operations.adopt.source import ReviewNote, SourceLine, strip_sources


@dataclass
class Balancer:
    """A load balancer that was found on one machine, expressed as topology fields.

    Attributes:
        node: The name of the machine.
        settings: The fields of the load balancer in the topology.
        notes: The configuration lines that the user must review.
        ports: The ports that the firewall must open, each with the configuration line that names it. They belong
            to sections that were copied unchanged to the topology field `config`.
    """

    node: str
    settings: dict[str, Any]
    notes: list[ReviewNote] = field(default_factory=list)
    ports: dict[int, SourceLine] = field(default_factory=dict)

    @property
    def frontends(self) -> dict[str, Any]:
        """Return the frontends of the load balancer by name."""
        by_name: dict[str, Any] = self.settings["frontends"]
        return by_name

    def has_same_settings(self, other: "Balancer") -> bool:
        """Return whether another machine's load balancer has the same settings."""
        return bool(strip_sources(self.settings) == strip_sources(other.settings))


def used_backends(frontends: Mapping[str, Any], config: str = "") -> set[str]:
    """Return the names of the backends that frontends, routes and `config` fields refer to.

    A `config` field holds raw configuration text, so each word in it is treated as a possible backend name. Each
    frontend can have such a field. The argument `config` is the field of the load balancer itself.
    """
    names: set[str] = set(config.split())
    for frontend in strip_sources(frontends).values():
        names |= {frontend.get("backend", ""), *(route["backend"] for route in frontend.get("routes", ()))}
        names |= set(frontend.get("config", "").split())
    return names
