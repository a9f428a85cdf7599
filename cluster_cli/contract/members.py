"""The redundant nodes of a service, and the consequences of taking one of them out of service."""

from collections.abc import Callable, Iterable, Mapping, Sized
from dataclasses import dataclass, field

from cluster_cli.contract.document import Document, WriterRow, writer_row
from cluster_node.base.majority import majority_of


def majority(nodes: Sized) -> int:
    """Return the smallest number of these nodes that is a majority."""
    return majority_of(len(nodes))


def is_node_healthy(document: Document, node: str) -> bool:
    """Return whether a node is reachable and all its systemd units are active."""
    row = document["nodes"][node]
    return row["reachable"] and all(state == "active" for state in row["units"].values())


def no_backlog(_document: Document) -> int:
    """Return 0, meaning that all nodes have the same data. This is the default of `Members.backlog`."""
    return 0


@dataclass(frozen=True)
class DataFormat:
    """Software whose version in one release of the operating system cannot get data from the next release's.

    Attributes:
        from_primary: Whether nodes copy their data only from the primary. Otherwise any node can be the source.
        caution: A sentence about what the user must avoid while the nodes have different releases.
    """

    software: str
    from_primary: bool = False
    caution: str = ""


@dataclass(frozen=True, eq=False)
class Members:
    """A group of nodes that do the same work, so that the service continues if one of them is down.

    A service can have several such groups, for example its data nodes and its voting nodes.

    Attributes:
        kind: The kind of service, for messages, for example "cache".
        name: The name of the service, for example "sessions".
        needed: How many nodes must be healthy for the service to be available. It is 0 if clients do not need
            these nodes, or if the nodes are also in another group of the service, which states how many it needs.
        is_healthy: Returns whether a node is healthy, according to the status document. By default, a node is
            healthy if it is reachable and all its units are active.
        one_at_a_time: Whether nodes must install security updates one at a time, even if the update window is too
            short for that. If this is false and the window is too short, up to a quarter of the nodes update
            together, but no more than `tolerated_failures`. In a group of more than 16 nodes, this attribute is
            treated as false.
        has_replicas: Whether each node has a full copy of the data.
        data_format: Set if a node cannot go back to its old release after `cluster upgrade`.
        closed_release: A release whose nodes accept no new node with another release.
        backlog: Returns how many items, such as files, have not yet been replicated to all nodes.
        backlog_unit: What `backlog` counts, for messages.
        copying_units: The units that load or receive the data before a node is healthy. A wait for the node
            continues while they move data.
        state: The path of keys to the service's entry in the status document, for example ("databases", "main").
            Set `state` only for a service in which a single node accepts the writes. Such a service must support
            `cluster switchover NAME`. The entry needs the key `primary`, and can have the other keys of
            `WriterRow`.
        addresses: The virtual IPs that the nodes share. A drained node (one taken out of service) releases them.
        balanced: Whether load balancers send requests to the nodes. A drained node gets no requests.
        drained_by: The stage that stops the group's work on a drained node, and moves it to the other nodes. A
            drained node need not be healthy in such a group, and a primary can be drained.
        runs_when_drained: Whether the server keeps running on a drained node, and must therefore be healthy there.
        evacuated_by: The stage that moves the data from the nodes in the variable `cluster_leaving_nodes` to the
            others. `cluster node remove` runs it first. Use it if a drain leaves the data in place.
        impact: For each node, a description of the effect on clients while the node is upgraded. The
            description need not mention that writes or virtual IPs move to another node.
        local_data: For each node, a description of the data that exists only on its disk.
        removal_hint: The hint to show if removing a node would make the topology invalid. "{node}" in the hint
            is replaced by the node's name. By default, the hint is to add another node.
        leaves_first: Whether a node that is a container (a lab node) must leave the service before it is deleted.
            With `drained_by`, any node is drained before it leaves.
        leave_in_turn: If nodes must leave the service one at a time, the service's path in the topology.
            Otherwise empty.
    """

    kind: str
    name: str
    nodes: tuple[str, ...]
    needed: int = 1
    is_healthy: Callable[[Document, str], bool] = is_node_healthy
    one_at_a_time: bool = True
    has_replicas: bool = False
    data_format: DataFormat | None = None
    backlog: Callable[[Document], int] = no_backlog
    closed_release: str = ""
    backlog_unit: str = "file"
    copying_units: tuple[str, ...] = ()
    state: tuple[str, ...] = ()
    addresses: tuple[str, ...] = ()
    balanced: bool = False
    drained_by: str = ""
    runs_when_drained: bool = False
    evacuated_by: str = ""
    impact: Mapping[str, str] = field(default_factory=dict)
    local_data: Mapping[str, str] = field(default_factory=dict)
    removal_hint: str = ""
    leaves_first: bool = False
    leave_in_turn: tuple[str, ...] = ()

    @property
    def title(self) -> str:
        """Return the kind and the name for messages, for example "cache sessions"."""
        return f"{self.kind} {self.name}"

    @property
    def tolerated_failures(self) -> int:
        """Return how many simultaneous node failures the group tolerates."""
        return len(self.nodes) - max(1, self.needed)

    @property
    def is_drainable(self) -> bool:
        """Return whether draining a node moves its clients to other nodes."""
        return self.balanced or bool(self.addresses or self.drained_by)

    def healthy_nodes(self, document: Document) -> frozenset[str]:
        """Return the healthy nodes."""
        return frozenset(node for node in self.nodes if self.is_healthy(document, node))

    def status_entry(self, document: Document) -> WriterRow:
        """Return the service's entry in the status document, at the path `state`; empty if `state` is not set."""
        return writer_row(document, *self.state) if self.state else {}

    def primary(self, document: Document) -> str | None:
        """Return the node that accepts writes; None if there is none."""
        return self.status_entry(document).get("primary")

    def held_addresses(self, document: Document, node: str) -> list[str]:
        """Return the virtual IPs that a node holds."""
        return [address for address in self.addresses if node in document["virtual_ips"][address]["holders"]]

    def active_node(self, document: Document) -> str | None:
        """Return the single node that serves all clients; None if several nodes serve them."""
        holders = (node for address in self.addresses for node in document["virtual_ips"][address]["holders"])
        return self.primary(document) or next(holders, None)


def groups_by_service(declared: Iterable[Members]) -> dict[str, tuple[Members, ...]]:
    """Return the groups of nodes, by the name of their service."""
    groups: dict[str, tuple[Members, ...]] = {}
    for group in declared:
        groups[group.name] = (*groups.get(group.name, ()), group)
    return groups


def fixed_size_hint(field_name: str) -> str:
    """Return the `Members.removal_hint` for a topology field that must have a fixed number of nodes."""
    return f"replace it in `{field_name}` with another node, run `cluster up`, then repeat this command"
