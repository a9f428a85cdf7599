"""Decide from the labels of containers what `up` does with each node."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum
from ipaddress import IPv4Address, IPv4Network
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.lab.engine import DEAD, Container
from cluster_cli.lab.network import CLUSTER
from cluster_cli.lab.recipe import SUITE

LAB = "io.cluster.lab"
NODE = "io.cluster.node"
ADDRESS = "io.cluster.address"
TOPOLOGY = "io.cluster.topology"
IMAGE = "io.cluster.image"
NEVER_STARTED = "created"  # state of a container without any data


@dataclass(frozen=True)
class LabNode:
    """A node that the lab should have.

    Attributes:
        address: The node's address on the main network.
        others: Its addresses on the other networks, by the purpose of the network.
        suite: Its Debian suite.
        mariadb: Whether its image includes MariaDB.
        virtual_ips: Whether it can hold virtual IPs.
    """

    name: str
    address: IPv4Address
    others: Mapping[str, IPv4Address] = field(default_factory=dict)
    suite: str = SUITE
    mariadb: bool = False
    virtual_ips: bool = False

    @property
    def addresses(self) -> dict[str, IPv4Address]:
        """All its addresses by purpose of the network, the main one first."""
        return {CLUSTER: self.address, **self.others}

    @property
    def ssh_address(self) -> IPv4Address:
        """The address for SSH."""
        return self.others.get("management", self.address)

    @property
    def address_labels(self) -> dict[str, str]:
        """The container labels that store its addresses."""
        return {address_label(purpose): str(address) for purpose, address in self.addresses.items()}


class Step(Enum):
    """What to do with a node, as shown to users."""

    KEEP = "keeping"
    UNPAUSE = "unpausing"
    START = "starting"
    CREATE = "creating"
    RECREATE = "re-creating"


def address_label(purpose: str) -> str:
    """Return the label that stores a node's address on a network."""
    return ADDRESS if purpose == CLUSTER else f"{ADDRESS}.{purpose}"


class NodesWithDataError(ClusterError):
    """`up` would have to delete existing nodes with their data, and the user has not agreed to that."""

    def __init__(self, nodes: Collection[str], why: str, alternative: str) -> None:
        super().__init__(
            "`up` would delete stopped nodes with all their data; nothing was changed",
            where=", ".join(sorted(nodes)),
            why=why,
            hint=f"{alternative}; or delete and re-create them: cluster up --remove-nodes",
        )


def require_consent(present: Mapping[str, Container], why: str, alternative: str, *, agreed: bool) -> None:
    """Raise NodesWithDataError if any of these containers has ever been started, unless the user `agreed`."""
    if not agreed and (used := [name for name, each in present.items() if each.state != NEVER_STARTED]):
        raise NodesWithDataError(used, why, alternative)


def step_for(container: Container | None, networks: Iterable[str]) -> Step:
    """Return the step for a node.

    A running node is never replaced. A stopped node starts with the image that it has. It is re-created only if it
    lacks a network or is dead.

    Args:
        container: The node's current container; None if it has none.
        networks: The engine's names of the networks that the node should have.
    """
    if container is None:
        return Step.CREATE
    if container.running:
        return Step.UNPAUSE if container.state == "paused" else Step.KEEP
    usable = set(networks) <= set(container.networks) and container.state != DEAD
    return Step.START if usable else Step.RECREATE


def refuse_addresses(nodes: Sequence[LabNode], subnets: Mapping[str, IPv4Network]) -> None:
    """Raise ClusterError if an address of a node is not usable in the subnet of its network."""
    for node in nodes:
        for purpose, address in node.addresses.items():
            refuse_address(node.name, address, subnets[purpose])


def refuse_address(node: str, address: IPv4Address, subnet: IPv4Network) -> None:
    """Raise ClusterError if the address is outside the subnet, or is reserved in it."""
    gateway = next(subnet.hosts())
    if address in subnet and address not in (gateway, subnet.network_address, subnet.broadcast_address):
        return
    raise ClusterError(
        f"{address} cannot be the address of a node in {subnet}",
        where=node,
        why="it is the address of this machine"
        if address == gateway
        else "it is not a host address of this subnet",
        hint="set another address for the node in the topology",
        code=Exit.USAGE,
    )


def refuse_moves(nodes: Sequence[LabNode], present: Mapping[str, Container]) -> None:
    """Raise ClusterError if an existing node has another address than in the topology."""
    changes = [
        f"{node.name} has {current}, the topology says {wanted}"
        for node in nodes
        if node.name in present
        for current, wanted in address_changes(node, present[node.name])
    ]
    wanted = {str(node.address): node.name for node in nodes}
    changes += [
        f"{name}, no longer in the topology, has {address}, which {wanted[address]} needs"
        for name, container in present.items()
        if (address := container.labels.get(ADDRESS, "")) in wanted and name not in wanted.values()
    ]
    if changes:
        raise ClusterError(
            "the address of an existing node cannot be changed",
            where=", ".join(sorted({row.split(" ", 1)[0].strip(",") for row in changes})),
            why="; ".join(changes),
            hint=f"set them in the topology: {current_addresses(nodes, present)}; or `cluster down` first",
        )


def current_addresses(nodes: Iterable[LabNode], present: Mapping[str, Container]) -> str:
    """Return the current address of each node whose address would change, in the syntax of a topology."""
    current = {node.name: present[node.name].labels.get(ADDRESS) for node in nodes if node.name in present}
    changed = {node.name for node in nodes if current.get(node.name) not in (None, str(node.address))}
    return ", ".join(f"{name}: {{address: {current[name]}}}" for name in current if name in changed) or "..."


def address_changes(node: LabNode, container: Container) -> Iterator[tuple[str, str]]:
    """Yield the differences of a node's addresses: (current, wanted)."""
    current = {
        key: value for key, value in container.labels.items() if key == ADDRESS or key.startswith(f"{ADDRESS}.")
    }
    for label in sorted(current.keys() | node.address_labels.keys()):
        old, new = current.get(label), node.address_labels.get(label)
        where = f" on the {label.removeprefix(ADDRESS + '.')} network" if label != ADDRESS else ""
        if old != new:
            yield f"{old or 'no address'}{where}", new or "none"


def from_other_topology(present: Iterable[Container], topology: str) -> list[Container]:
    """Return the containers that were created from another topology file.

    If a container's file no longer exists, its directory is assumed to have moved, so the container counts as part
    of this topology.
    """
    own = Path(topology).resolve()
    others = (each for each in present if Path(each.labels.get(TOPOLOGY, "")).resolve() != own)
    return [each for each in others if not is_moved(each, topology)]


def is_moved(container: Container, topology: str) -> bool:
    """Return whether a container was created from another topology file, which no longer exists."""
    path = container.labels.get(TOPOLOGY, "")
    try:
        Path(path).stat()
    except (FileNotFoundError, NotADirectoryError):
        return path != topology
    except OSError:  # another user's file
        return False
    return False


def refuse_foreign(lab: str, others: Sequence[Container], *, even_stopped: bool = False) -> None:
    """Raise ClusterError if a container from another topology runs, or with `even_stopped`, if one exists."""
    if found := [container for container in others if container.running or even_stopped]:
        path = found[0].labels.get(TOPOLOGY, "unknown")
        raise ClusterError(
            f"another lab named {lab} {'is running' if any(each.running for each in found) else 'exists'}",
            where=path,
            why=f"{', '.join(container.name for container in found)}: created from another topology file",
            hint=f"`cluster down {path}` first, or give this cluster another `name:`",
        )
