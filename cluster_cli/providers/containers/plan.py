"""Decide what `up` does with each lab node, based on the state and labels of its container."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum
from ipaddress import IPv4Address
from pathlib import Path

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.containers.engine import DEAD, Container
from cluster_cli.providers.containers.guests.guest import Guest
from cluster_cli.providers.containers.network import MAIN_NETWORK
from cluster_cli.providers.containers.recipe import DEFAULT_SUITE
from cluster_cli.providers.interface import NodesWithDataError

LAB_LABEL = "io.cluster.lab"
NODE_LABEL = "io.cluster.node"
ADDRESS_LABEL = "io.cluster.address"
TOPOLOGY_LABEL = "io.cluster.topology"
IMAGE_LABEL = "io.cluster.image"
NEVER_STARTED = "created"  # a container in this state has no data yet


@dataclass(frozen=True)
class LabNode:
    """A node that the lab should have.

    Attributes:
        address: The node's address on the main network.
        other_addresses: The node's addresses on the other networks, keyed by the network's purpose.
        suite: The node's Debian suite.
        has_mariadb: Whether the node's image includes MariaDB.
        holds_virtual_ips: Whether the node can hold virtual IPs.
        guest: The node's hardware, if it has its own kernel.
        runs_containers: Whether the node shares the host's kernel, and starts containers of its own.
        disk_files: The MiB of each extra disk of a node that shares the host's kernel, by name.
    """

    name: str
    address: IPv4Address
    other_addresses: Mapping[str, IPv4Address] = field(default_factory=dict)
    suite: str = DEFAULT_SUITE
    has_mariadb: bool = False
    holds_virtual_ips: bool = False
    guest: Guest | None = None
    runs_containers: bool = False
    disk_files: Mapping[str, int] = field(default_factory=dict)

    @property
    def addresses(self) -> dict[str, IPv4Address]:
        """All of the node's addresses, keyed by the network's purpose. The main address comes first."""
        return {MAIN_NETWORK: self.address, **self.other_addresses}

    @property
    def ssh_address(self) -> IPv4Address:
        """The address for SSH."""
        return self.other_addresses.get("management", self.address)

    @property
    def address_labels(self) -> dict[str, str]:
        """The container labels that store the node's addresses."""
        return {address_label(purpose): str(address) for purpose, address in self.addresses.items()}


class Step(Enum):
    """What `up` does with a node. The values are shown to users."""

    KEEP = "keeping"
    UNPAUSE = "unpausing"
    START = "starting"
    CREATE = "creating"
    RECREATE = "re-creating"


def address_label(purpose: str) -> str:
    """Return the label that stores a node's address on a network."""
    return ADDRESS_LABEL if purpose == MAIN_NETWORK else f"{ADDRESS_LABEL}.{purpose}"


def require_consent(containers: Mapping[str, Container], reason: str, alternative: str, *, agreed: bool) -> None:
    """Raise NodesWithDataError if a container may have data, and the user has not `agreed` to its deletion.

    A container may have data if it was ever started.
    """
    if not agreed and (
        with_data := [name for name, container in containers.items() if container.state != NEVER_STARTED]
    ):
        raise NodesWithDataError(with_data, reason, alternative)


def step_for(container: Container | None, networks: Iterable[str]) -> Step:
    """Return what `up` must do with a node.

    A running node is never replaced. A stopped node is started with its existing image. It is re-created only if
    its container lacks a network or is in the state "dead".

    Args:
        container: The node's current container; None if it has none.
        networks: The names of the container networks that the node should have.
    """
    if container is None:
        return Step.CREATE
    if container.running:
        return Step.UNPAUSE if container.state == "paused" else Step.KEEP
    usable = set(networks) <= set(container.networks) and container.state != DEAD
    return Step.START if usable else Step.RECREATE


def refuse_address_changes(nodes: Sequence[LabNode], containers: Mapping[str, Container]) -> None:
    """Raise ClusterError if the address of an existing node differs from its address in the topology."""
    changes = [
        f"{node.name} has {current}, but the topology says {wanted}"
        for node in nodes
        if node.name in containers
        for current, wanted in address_changes(node, containers[node.name])
    ]
    wanted = {str(node.address): node.name for node in nodes}
    changes += [
        f"{name} is no longer in the topology but still has {address}, which {wanted[address]} needs"
        for name, container in containers.items()
        if (address := container.labels.get(ADDRESS_LABEL, "")) in wanted and name not in wanted.values()
    ]
    if changes:
        raise ClusterError(
            "the address of an existing node cannot be changed",
            where=", ".join(sorted({row.split(" ", 1)[0].strip(",") for row in changes})),
            why="; ".join(changes),
            hint=f"put the current addresses in the topology: {current_addresses(nodes, containers)}; "
            "or run `cluster down` first",
        )


def current_addresses(nodes: Iterable[LabNode], containers: Mapping[str, Container]) -> str:
    """Return the current address of each node whose address would change, as text for the topology file."""
    current = {
        node.name: containers[node.name].labels.get(ADDRESS_LABEL) for node in nodes if node.name in containers
    }
    changed = {node.name for node in nodes if current.get(node.name) not in (None, str(node.address))}
    return ", ".join(f"{name}: {{address: {current[name]}}}" for name in current if name in changed) or "..."


def address_changes(node: LabNode, container: Container) -> Iterator[tuple[str, str]]:
    """Yield (current, wanted) for each address of the node that differs from the topology."""
    current = {
        key: value
        for key, value in container.labels.items()
        if key == ADDRESS_LABEL or key.startswith(f"{ADDRESS_LABEL}.")
    }
    for label in sorted(current.keys() | node.address_labels.keys()):
        old, new = current.get(label), node.address_labels.get(label)
        network_text = (
            f" on the {label.removeprefix(ADDRESS_LABEL + '.')} network" if label != ADDRESS_LABEL else ""
        )
        if old != new:
            yield f"{old or 'no address'}{network_text}", new or "none"


def foreign_containers(containers: Iterable[Container], topology: str) -> list[Container]:
    """Return the containers that were created from another topology file.

    If a container's topology file no longer exists, the file is assumed to have moved. The container then counts
    as part of this topology.
    """
    own_path = Path(topology).resolve()
    others = (
        container
        for container in containers
        if Path(container.labels.get(TOPOLOGY_LABEL, "")).resolve() != own_path
    )
    return [container for container in others if not has_moved_topology(container, topology)]


def has_moved_topology(container: Container, topology: str) -> bool:
    """Return whether a container was created from another topology file, which no longer exists."""
    path = container.labels.get(TOPOLOGY_LABEL, "")
    try:
        Path(path).stat()
    except (FileNotFoundError, NotADirectoryError):
        return path != topology
    except OSError:  # for example no permission, so the file might still exist
        return False
    return False


def refuse_foreign(lab: str, foreign: Sequence[Container], *, include_stopped: bool = False) -> None:
    """Raise ClusterError if a container from another topology is running.

    With `include_stopped`, a stopped container from another topology also causes the error.
    """
    if conflicting := [container for container in foreign if container.running or include_stopped]:
        path = conflicting[0].labels.get(TOPOLOGY_LABEL, "unknown")
        state = "is running" if any(container.running for container in conflicting) else "exists"
        raise ClusterError(
            f"another lab named {lab} {state}",
            where=path,
            why=f"{', '.join(container.name for container in conflicting)}: created from another topology file",
            hint=f"run `cluster down {path}` first, or give this cluster another `name:`",
        )
