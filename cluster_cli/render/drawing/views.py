"""Define the content of a drawing."""

from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from cluster_cli.contract.picture import Group, Link


@dataclass(frozen=True)
class NodeView:
    """A node in the drawing, and in the JSON of a run's report.

    Attributes:
        site: The node's site; empty if it has none.
        others: The node's addresses on other networks, for example `service 10.0.2.11`.
    """

    name: str
    address: str
    roles: tuple[str, ...] = ()
    site: str = ""
    others: tuple[str, ...] = ()


class Card(NamedTuple):
    """A node or an address in a group. `others` has the addresses for which the card itself has no room."""

    name: str
    details: tuple[str, ...]
    others: tuple[str, ...] = ()


@dataclass(frozen=True)
class Picture:
    """The content of a drawing. The groups are sorted by layer, and two groups have at most one link."""

    cluster: str
    nodes: tuple[NodeView, ...] = ()
    groups: tuple[Group, ...] = ()
    links: tuple[Link, ...] = ()

    @cached_property
    def nodes_by_name(self) -> dict[str, NodeView]:
        """Return the nodes by name."""
        return {node.name: node for node in self.nodes}

    def cards(self, group: Group) -> list[Card]:
        """Return the cards of a group: first its nodes, then its addresses."""
        cards = []
        for name in (*group.nodes, *group.addresses):
            node = self.nodes_by_name[name] if name in group.nodes else NodeView(name, "")
            details = (node.address, group.duties.get(name), node.site and f"site {node.site}")
            cards.append(Card(name, tuple(filter(None, details)), node.others))
        return cards
