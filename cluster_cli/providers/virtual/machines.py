"""Provide nodes as virtual machines, in the same way on every platform."""

import hashlib
from abc import abstractmethod
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from ipaddress import IPv4Address

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.outcome import NOT_RUN, Outcome
from cluster_cli.contract.secret_names import MACHINE_OWNER, OPERATOR_KEY
from cluster_cli.nodes.ssh import MAX_PARALLEL
from cluster_cli.providers.interface import RUNNING, Machine, Notify, Provider
from cluster_cli.providers.virtual.guests import Guests, HostKeys
from cluster_cli.providers.virtual.order import Mark, Order, order_for
from cluster_cli.render.workspace import Workspace, command_line
from cluster_cli.security.access.operator_key import ensure_operator_key
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.topology.addresses import cluster_addresses

UNFINISHED = "unfinished"  # the state of a machine whose creation failed half-way; it has no data


@dataclass(frozen=True)
class Found:
    """A machine of this cluster. `host_keys` are those that the platform knows."""

    mark: Mark
    state: str
    host_keys: HostKeys = ()


class VirtualMachines(Provider):
    """Machines that carry the cluster's mark. `Provider` describes the public methods.

    Attributes:
        owner: The cluster's part of the mark. It is derived from a secret, so it moves to a new control machine
            with the cluster's files. It is empty before the first `up`, and then matches no machine.
    """

    def __init__(self, workspace: Workspace) -> None:
        super().__init__(workspace)
        self.topology, self.guests = workspace.topology, Guests(workspace)
        self.secrets = Secrets.open(workspace.paths.secrets, self.topology.name)
        entries = self.secrets.entries()
        seed = f"{self.topology.name} {entries[MACHINE_OWNER].value}" if MACHINE_OWNER in entries else ""
        self.owner = seed and hashlib.sha256(seed.encode()).hexdigest()[:32]
        if OPERATOR_KEY in entries and not workspace.paths.operator_key.exists():  # a new control machine
            ensure_operator_key(workspace)

    @abstractmethod
    def find(self) -> dict[str, Found]:
        """Return this cluster's machines, by node."""

    @abstractmethod
    def refuse_obstacles(self, nodes: Sequence[str], found: Mapping[str, Found]) -> None:
        """Raise ClusterError if these nodes cannot get new machines, for example because a name is taken."""

    @abstractmethod
    def provide(self, orders: Sequence[Order], notify: Notify, *, may_delete: bool) -> None:
        """Create or finish these machines, each with its mark in the first call. Start all that are off."""

    @abstractmethod
    def delete(self, nodes: Sequence[str], notify: Notify) -> None:
        """Delete these machines of the cluster, with their disks."""

    def secret(self, name: str) -> str:
        """Return a secret that the user has to add. Raises ClusterError if it is missing."""
        if name not in self.secrets.entries():
            hint = f"store it: {command_line(self.workspace, f'secrets set {name}')}"
            raise ClusterError(f"there is no secret {name}", where=str(self.workspace.paths.secrets), hint=hint)
        return self.secrets.get(name)

    def states(self, *, compare: bool = False) -> dict[str, str]:
        found = self.find()
        if compare:
            self.compare(found)
        return {node: machine.state for node, machine in found.items()}

    def compare(self, found: Mapping[str, Found]) -> None:
        """Raise ClusterError if the machines cannot be made to match the topology."""
        if not self.chooses_addresses:
            refuse_address_changes(cluster_addresses(self.topology), found)
        self.refuse_obstacles(self.missing(found), found)

    def missing(self, found: Mapping[str, Found]) -> list[str]:
        """Return the nodes without a finished machine."""
        return [node for node in self.topology.nodes if node not in found or found[node].state == UNFINISHED]

    def check_replacement(self, node: str) -> None:
        self.compare(found := self.find())
        self.refuse_obstacles([node], found)

    def create(self, authorized_key: str, notify: Notify, *, may_delete: bool) -> dict[str, Machine]:
        assert self.owner  # `up` has made the secrets
        before = self.find()
        self.compare(before)
        new = self.missing(before)
        orders = [order_for(self.topology, node, self.owner, authorized_key) for node in new]
        if not self.chooses_addresses:
            self.refuse_taken_addresses([order.mark for order in orders if order.node not in before])
        elif not before:  # an address in the topology was written there for an earlier machine
            self.refuse_taken_addresses(
                [order.mark for order in orders if self.topology.nodes[order.node].address]
            )
        for order in orders:
            self.guests.store_keys(order.node, order.mark.address, ())
        self.provide(orders, notify, may_delete=may_delete)
        after = {node: machine for node, machine in self.find().items() if node in self.topology.nodes}
        for node, machine in after.items():
            if node in new:  # the platform may have given it the address of an earlier machine
                self.guests.store_keys(node, machine.mark.address, ())
            elif differences := changed_settings(machine.mark, self.topology.nodes[node].machine.model_dump()):
                notify(node, f"keeps {differences}; to apply `machine`: cluster node replace {node}")
        running = {node: machine for node, machine in after.items() if machine.state == RUNNING}
        self.wait_for_boot(running, [node for node in before if before[node].state != RUNNING], notify)
        return {node: Machine(IPv4Address(machine.mark.address), ()) for node, machine in after.items()}

    def refuse_taken_addresses(self, marks: Sequence[Mark]) -> None:
        """Raise ClusterError if a machine already answers at the address of one that is to be created."""
        with ThreadPoolExecutor(MAX_PARALLEL) as pool:
            answers = list(pool.map(lambda mark: self.guests.is_taken(mark.node, mark.address), marks))
        if taken := [f"{mark.node} ({mark.address})" for mark, used in zip(marks, answers, strict=True) if used]:
            raise ClusterError(
                "the address of a new node is in use; no machine was created",
                where=", ".join(taken),
                why="an SSH server answers there, and it is not known as a machine of this cluster",
                hint="if it is the node's machine, correct the provider's settings, or restore its state. "
                "Otherwise give the node a free `address` in the topology",
            )

    def wait_for_boot(self, machines: Mapping[str, Found], started: Sequence[str], notify: Notify) -> None:
        """Wait for the machines that were started or are new to this control machine, and store their keys."""

        def wait(node: str) -> HostKeys:
            address = machines[node].mark.address
            if node in unknown:
                return self.guests.first_contact(node, address, lambda: self.host_keys(node), notify)
            with suppress(ClusterError):  # the run goes on, and reports the node as unreachable
                self.guests.wait_for_ssh(node, address)
            return ()

        unknown = [node for node, item in machines.items() if not self.guests.is_known(node, item.mark.address)]
        with ThreadPoolExecutor(MAX_PARALLEL) as pool:
            waits = {node: pool.submit(wait, node) for node in machines if node in unknown or node in started}
            try:
                for node, result in waits.items():
                    if not result.exception() and result.result():
                        self.guests.store_keys(node, machines[node].mark.address, result.result())
            except KeyboardInterrupt:
                self.guests.cancelled.set()
                raise
        for result in waits.values():
            result.result()

    def host_keys(self, node: str) -> HostKeys:
        """Return the host keys that the platform knows now. It is called from several threads."""
        return self.find()[node].host_keys

    def run(self, node: str, argv: Sequence[str]) -> Outcome:
        machine = self.find().get(node)
        return (
            self.guests.run(node, machine.mark.address, argv) if machine and machine.state == RUNNING else NOT_RUN
        )

    def remove(self, nodes: Sequence[str], notify: Notify) -> None:
        found = {node: machine for node, machine in self.find().items() if node in nodes}
        if found:
            self.delete(list(found), notify)
        for node, machine in found.items():
            self.guests.store_keys(node, machine.mark.address, ())

    def name_is_taken(self, name: str, where: str) -> ClusterError:
        """Return the error for a foreign machine that has the name of a node's machine."""
        secrets = self.workspace.paths.secrets.name
        return ClusterError(
            f"a machine named {name} exists, and this cluster did not create it; nothing was changed",
            where=where,
            why="it does not have this cluster's mark",
            hint=f"rename the node or the cluster. If the machine is yours, restore the original {secrets}, "
            "from which the mark is derived",
        )


def changed_settings(mark: Mark, wanted: Mapping[str, object]) -> str:
    """Return the settings in which a machine differs from the topology, such as "cpus: 2"."""
    return ", ".join(f"{key}: {value}" for key, value in mark.settings.items() if wanted.get(key) != value)


def refuse_address_changes(wanted: Mapping[str, IPv4Address], found: Mapping[str, Found]) -> None:
    """Raise ClusterError if the topology gives a machine another address, or gives its address to another node."""
    users = {str(address): node for node, address in wanted.items()}
    current = {node: machine.mark.address for node, machine in found.items() if machine.state != UNFINISHED}
    if moved := [node for node, address in current.items() if node in wanted and users.get(address) != node]:
        raise ClusterError(
            "the address of an existing node cannot be changed",
            where=", ".join(moved),
            why="; ".join(f"{node} has {current[node]}, but the topology says {wanted[node]}" for node in moved),
            hint="put the current addresses in the topology: "
            + ", ".join(f"{node}: {{address: {current[node]}}}" for node in moved),
        )
    for node, address in current.items():
        if node not in wanted and address in users:
            raise ClusterError(
                f"{address} is still in use",
                where=users[address],
                why=f"{node} is no longer in the topology, but its machine has that address",
                hint=f"give {users[address]} another `address`",
            )
