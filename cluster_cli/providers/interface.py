"""Define what a provider does. A new provider is a folder with a subclass of `Provider`, and an entry in `traits`.

A method that depends on a trait is called only if the provider has that trait.
"""

from abc import ABC, abstractmethod
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Address
from typing import Literal

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.outcome import Outcome
from cluster_cli.render.workspace import Workspace

RUNNING = "running"  # all other states of a node are the provider's own words, such as "exited"
Notify = Callable[[str, str], None]  # takes a node ("" for the whole cluster) and a message, from any thread
Status = Literal["ok", "warn", "fail"]


class Note(str):
    """A message for `Notify` that stays on the screen."""


@dataclass(frozen=True)
class Check:
    """The result of a check of `cluster doctor`. `hint` says how to fix the problem."""

    name: str
    status: Status
    detail: str
    hint: str = ""


@dataclass(frozen=True)
class Machine:
    """A running node. `host_keys` has lines such as "ssh-ed25519 AAAA...", or none to store.

    `mismatch` says how the node differs from the topology, if only a restart or a replacement can change that.
    """

    address: IPv4Address
    host_keys: tuple[str, ...]
    mismatch: ClusterError | None = None


class NodesWithDataError(ClusterError):
    """`up` would have to delete existing nodes with their data, and the user has not agreed to that."""

    def __init__(self, nodes: Collection[str], reason: str, alternative: str) -> None:
        super().__init__(
            "`up` would delete stopped nodes with all their data; nothing was changed",
            where=", ".join(sorted(nodes)),
            why=reason,
            hint=f"{alternative}; or delete and re-create them: cluster up --remove-nodes",
        )


class NewAddressesError(ClusterError):
    """The platform has chosen addresses. They must be written into the topology before the run can go on."""

    def __init__(self, addresses: Mapping[str, IPv4Address]) -> None:
        super().__init__(
            "the machines have addresses that are not in the topology yet",
            where=", ".join(f"{node} ({address})" for node, address in addresses.items()),
            hint="`cluster up` writes them into the topology",
        )
        self.addresses = addresses


class Provider(ABC):
    """The source of a cluster's nodes. It acts only on the machines that it created for this cluster.

    The caller asks for consent. The constructor and all methods raise ClusterError on failure.
    """

    chooses_addresses = False  # whether the platform chooses the nodes' addresses, instead of the topology

    def __init__(self, workspace: Workspace) -> None:
        self.workspace = workspace

    @staticmethod
    @abstractmethod
    def checks(name: str | None) -> list[Check]:
        """Check whether this machine can use the provider `name`. None stands for the one that is installed."""

    @abstractmethod
    def states(self, *, compare: bool = False) -> dict[str, str]:
        """Return the state of each node that the provider created, even if the node has left the topology.

        With `compare`, raise ClusterError if `create` could not give a node what the topology says.
        """

    # With the trait `creates_nodes`:

    def create(self, authorized_key: str, notify: Notify, *, may_delete: bool) -> dict[str, Machine]:
        """Create the missing nodes and start the stopped ones. Return all nodes of the topology once SSH answers.

        Args:
            authorized_key: The public key for the SSH user, or "" without the trait `sets_up_ssh`.
            may_delete: Whether a node may be re-created without its data. Otherwise, raise NodesWithDataError.
        """
        raise NotImplementedError

    def other_changes(self) -> list[str]:
        """Describe what `create` would change on the platform, apart from creating and starting nodes."""
        return []

    def check_replacement(self, node: str) -> None:  # noqa: B027
        """Raise ClusterError if the node would get no new machine after its old one is deleted."""

    def run(self, node: str, argv: Sequence[str]) -> Outcome:
        """Run a program as root on a node, which need not be in the topology. A stopped node gives a failure."""
        raise NotImplementedError

    def remove(self, nodes: Sequence[str], notify: Notify) -> None:
        """Shut these nodes down, and delete them with their data."""
        raise NotImplementedError

    def destroy(self, notify: Notify) -> list[str]:
        """Delete everything that the provider created for the cluster, and return the names."""
        raise NotImplementedError

    # With the trait `has_power_switch`:

    def shut_down(self, notify: Notify) -> list[str]:
        """Shut all running nodes down at the same time, and return their names. They keep their data."""
        raise NotImplementedError

    def power_off(self, node: str) -> None:
        """Cut a node's power, without a shutdown. Return when the node is off."""
        raise NotImplementedError

    def power_on(self, node: str) -> None:
        """Start a node that is off, and wait until it has booted."""
        raise NotImplementedError

    # With the trait `emulates_controllers`:

    def set_controllers(self, *, reachable: bool) -> None:
        """Make all controllers unreachable, so that fencing fails, or bring them back as `create` does."""
        raise NotImplementedError

    # With the trait `builds_images`:

    def build_images(self, nodes: Sequence[str], release: str | None) -> None:
        """Build the images for nodes that will be replaced in this order, with this release if it is not None."""
        raise NotImplementedError

    # With the trait `simulates_sites`:

    def cuts(self) -> set[str]:
        """Return the sites that are cut off."""
        raise NotImplementedError

    def set_cuts(self, sites: Collection[str]) -> Mapping[str, str]:
        """Cut these sites off, and reconnect all others. Return the state of each node that is not running."""
        raise NotImplementedError
