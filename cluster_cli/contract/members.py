"""The redundant nodes of a service, and the consequences of taking one of them out of service."""

from collections.abc import Callable, Iterable, Mapping, Sized
from dataclasses import dataclass, field
from typing import Any

from cluster_node.base.majority import majority_of

Document = Mapping[str, Any]  # the status document, which `cluster status -o json` prints


def majority(nodes: Sized) -> int:
    """Return the smallest number of these nodes that is a majority."""
    return majority_of(len(nodes))


def answers(document: Document, node: str) -> bool:
    """Return whether a node is reachable and all its systemd units are active."""
    row = document["nodes"][node]
    return bool(row["reachable"]) and all(state == "active" for state in row["units"].values())


def nothing_to_copy(_document: Document) -> int:
    """Return 0, meaning that all nodes have the same data. This is the default of `Members.to_copy`."""
    return 0


@dataclass(frozen=True, eq=False)
class Members:
    """A group of nodes that do the same work, so that the service continues if one of them is down.

    A service can have several such groups, for example the nodes with its data and those that vote.

    Attributes:
        kind: The kind of service, for messages, for example "cache".
        name: The name of the service, for example "sessions".
        needed: How many of the nodes must work for the service to be available. It is 0 if clients do not need
            these nodes, or if another group of the service already states the requirement.
        works: Returns whether a node works, from the status document. By default, a node works if it answers and
            all its units run.
        one_at_a_time: Whether nodes must install security updates one at a time, in a group of up to 16 nodes.
            If false, a quarter of the nodes may update together when the update window is short.
        copies: Whether each node has a full copy of the data.
        to_copy: Returns how many items, such as files, have not yet been replicated to all nodes.
        state: Only for a service in which one node takes the writes: the path of keys to the service's entry in
            the status document, for example ("databases", "main"). The entry has the key `primary`, which names
            the writer, and optionally `writable`. Such a service must support `cluster switchover NAME`.
        addresses: The virtual IPs that the nodes share. A drained node gives them up.
        balanced: Whether load balancers send requests to the nodes. A drained node gets none.
        noticed: For each node, a description of what clients notice while the node is upgraded. It need not
            mention that writes or virtual IPs move to another node.
        lost: For each node, a description of the data that exists only on its disk.
        instead: The hint to show if removing a node would make the topology invalid. "{node}" in the hint is
            replaced by the node's name. By default, the hint is to add another node.
        leaves_first: Whether a lab node must leave the service before its container is deleted.
        leave_in_turn: If nodes must leave the service one at a time, the path of the service in the topology.
    """

    kind: str
    name: str
    nodes: tuple[str, ...]
    needed: int = 1
    works: Callable[[Document, str], bool] = answers
    one_at_a_time: bool = True
    copies: bool = False
    to_copy: Callable[[Document], int] = nothing_to_copy
    state: tuple[str, ...] = ()
    addresses: tuple[str, ...] = ()
    balanced: bool = False
    noticed: Mapping[str, str] = field(default_factory=dict)
    lost: Mapping[str, str] = field(default_factory=dict)
    instead: str = ""
    leaves_first: bool = False
    leave_in_turn: tuple[str, ...] = ()

    @property
    def title(self) -> str:
        """Return the kind and the name for messages, for example "cache sessions"."""
        return f"{self.kind} {self.name}"

    @property
    def may_fail(self) -> int:
        """Return how many simultaneous node failures the group tolerates."""
        return len(self.nodes) - max(1, self.needed)

    @property
    def is_drainable(self) -> bool:
        """Return whether draining a node moves its clients to other nodes."""
        return self.balanced or bool(self.addresses)

    def working(self, document: Document) -> frozenset[str]:
        """Return the nodes that work."""
        return frozenset(node for node in self.nodes if self.works(document, node))

    def row(self, document: Document) -> Mapping[str, Any]:
        """Return the service's entry in the status document, at the path `state`; empty if `state` is not set."""
        found: Mapping[str, Any] = document if self.state else {}
        for key in self.state:
            found = found[key]
        return found

    def primary(self, document: Document) -> str | None:
        """Return the node that takes the writes; None if there is none."""
        return self.row(document).get("primary")

    def held(self, document: Document, node: str) -> list[str]:
        """Return the virtual IPs that a node holds."""
        return [address for address in self.addresses if node in document["virtual_ips"][address]["holders"]]

    def active(self, document: Document) -> str | None:
        """Return the one node that serves all clients now; None if several nodes serve them."""
        holders = (node for address in self.addresses for node in document["virtual_ips"][address]["holders"])
        return self.primary(document) or next(holders, None)


def by_name(declared: Iterable[Members]) -> dict[str, tuple[Members, ...]]:
    """Return the groups of nodes, by the name of their service."""
    found: dict[str, tuple[Members, ...]] = {}
    for group in declared:
        found[group.name] = (*found.get(group.name, ()), group)
    return found


def fixed_number(field_name: str) -> str:
    """Return the hint for `Members.instead` if the number of nodes in a topology field is fixed."""
    return f"replace it in `{field_name}` by another node, run `cluster up`, then repeat this command"
