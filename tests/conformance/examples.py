"""The example topologies in `examples/`. Nothing here needs a node.

A comment in each file, such as `# Services: web load_balancer`, names the services that the example tests. The
topology may have further services that those need.
"""

import re
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from cluster_cli.contract.service import Role, Service
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.load import load
from cluster_cli.services import SERVICES
from cluster_cli.topology.model import Topology

FOLDER = Path(__file__).parent / "examples"
HEADER = re.compile(r"^# Services: (.+)$", re.MULTILINE)


@dataclass(frozen=True)
class Example:
    """A topology file, and the services that are tested in its lab."""

    path: Path

    @property
    def name(self) -> str:
        """Return the value for `--example`."""
        return self.path.stem

    @cached_property
    def topology(self) -> Topology:
        """Return the validated topology."""
        return load(self.path)

    @cached_property
    def services(self) -> tuple[Service, ...]:
        """Return the services that the example tests. Raises KeyError if the comment names an unknown one."""
        by_name = {service.name: service for service in SERVICES}
        return tuple(by_name[name] for line in HEADER.findall(self.path.read_text()) for name in line.split())

    @cached_property
    def roles(self) -> frozenset[str]:
        """Return the names of those roles of the tested services that a node of the example has."""
        by_service = (roles_by_node(self.topology, service) for service in self.services)
        return frozenset(role.name for by_node in by_service for roles in by_node.values() for role in roles)

    @property
    def has_own_kernels(self) -> bool:
        """Return whether a node needs a kernel of its own, which makes the lab slow and leaves it no firewall."""
        needs = (need for service in SERVICES for need in service.kernels(self.topology))
        return any(need.nodes and not need.works_in_container for need in needs)


def examples() -> dict[str, Example]:
    """Return all examples by name."""
    return {path.stem: Example(path) for path in sorted(FOLDER.glob("*.yml"))}


def roles_by_node(topology: Topology, service: Service) -> dict[str, list[Role]]:
    """Return the roles of a service on each node that has any."""
    cluster = cluster_of(topology)
    roles = {
        node: [*service.on_node(cluster, node), *service.on_node_last(cluster, node, ())]
        for node in topology.nodes
    }
    return {node: found for node, found in roles.items() if found}
