"""What the declarations of a service mean for the steps of the suite. Nothing here needs a node."""

from dataclasses import dataclass
from functools import cached_property

from cluster_cli.contract.members import Members
from cluster_cli.contract.picture import Group
from cluster_cli.contract.service import Role, Service
from cluster_cli.operations.drills.catalogue import Drill, list_drills
from cluster_cli.topology.model import Topology

from .examples import Example, roles_by_node

NODE_LOST = "node-killed"


@dataclass(frozen=True)
class Subject:
    """A service in an example."""

    example: Example
    service: Service

    def __str__(self) -> str:
        return f"{self.example.name}-{self.service.name}"

    @property
    def topology(self) -> Topology:
        """Return the topology of the example."""
        return self.example.topology

    @cached_property
    def roles(self) -> dict[str, list[Role]]:
        """Return the roles of the service on each of its nodes."""
        return roles_by_node(self.topology, self.service)

    @cached_property
    def members(self) -> tuple[Members, ...]:
        """Return the service's groups of nodes."""
        return tuple(self.service.members(self.topology))

    @property
    def replicated(self) -> list[Members]:
        """Return the groups in which each node has all the data."""
        return [group for group in self.members if group.has_replicas]

    @property
    def backed_up(self) -> list[Members]:
        """Return the groups whose data has a backup of the same name."""
        backups = {drill.target.name for drill in list_drills(self.topology)}
        return [group for group in self.replicated if f"backup/{group.name}" in backups]

    @property
    def boxes(self) -> list[Group]:
        """Return the service's boxes in the picture."""
        return [item for item in self.service.picture(self.topology) if isinstance(item, Group)]

    @property
    def first_node(self) -> str:
        """Return the first node of the service."""
        return self.members[0].nodes[0] if self.members else next(iter(self.roles))

    @property
    def own_drills(self) -> list[Drill]:
        """Return the drills in which one of the service's drill targets loses a node."""
        targets = {target.name for target in self.service.drills(self.topology)}
        return [drill for drill in node_losses(self.topology) if drill.target.name in targets]

    @property
    def other_drills(self) -> list[Drill]:
        """Return the drills of any service whose first node also has this service."""
        return [drill for drill in node_losses(self.topology) if drill.target.nodes[0] in self.roles]

    def units(self, node: str) -> set[str]:
        """Return the systemd units that the service needs on a node."""
        return {unit for role in self.roles[node] for unit in role.units}


def node_losses(topology: Topology) -> list[Drill]:
    """Return the drills in which one node loses power."""
    return [drill for drill in list_drills(topology) if drill.fault.name == NODE_LOST and not drill.impossible]
