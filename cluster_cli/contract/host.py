"""A node as an Ansible host."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any


@dataclass(frozen=True)
class Host:
    """A node with its groups and variables.

    Attributes:
        address: The address to connect to.
        groups: The node's Ansible groups: one for each role, in the order in which the roles are applied.
        addresses: The node's address in each network, by the name of the network.
        units: The systemd units that must run on the node.
    """

    name: str
    address: str
    groups: tuple[str, ...]
    vars: Mapping[str, Any]
    addresses: Mapping[str, str] = field(default_factory=dict)
    units: tuple[str, ...] = ()
