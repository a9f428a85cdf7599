"""Define the data classes that describe a drawing. They do not depend on the topology model."""

from dataclasses import dataclass
from typing import Literal

CLIENTS = "clients"  # the source of edges that come from outside the cluster

Health = Literal["ok", "warn", "bad", "unknown"]


@dataclass(frozen=True)
class NodeView:
    """A node in the drawing.

    Attributes:
        roles: The node's services, the most important first.
        site: The node's site; empty if the cluster has only one site.
        others: The node's addresses on other networks, for example `service 10.0.2.11`.
    """

    name: str
    address: str
    roles: tuple[str, ...] = ()
    site: str = ""
    others: tuple[str, ...] = ()


@dataclass(frozen=True)
class VipView:
    """A virtual address. `prefer` is the node that normally holds it, or empty if no node is preferred."""

    address: str
    prefer: str = ""


@dataclass(frozen=True)
class EdgeView:
    """A connection between clients, virtual addresses and nodes, with a label such as `http 80`."""

    source: str
    target: str
    label: str = ""


Tier = tuple[str, tuple[NodeView, ...]]


@dataclass(frozen=True)
class Picture:
    """The content of a drawing.

    Tiers without connections, such as time servers and monitoring, are drawn at the side. If a node is in several
    tiers, the node's edges are drawn only in the first tier that contains the node.

    Attributes:
        tiers: The title (for example `Web · shop`) and the nodes of each tier, in the order in which requests
            pass through the tiers.
    """

    cluster: str
    virtual_ips: tuple[VipView, ...] = ()
    tiers: tuple[Tier, ...] = ()
    edges: tuple[EdgeView, ...] = ()

    @property
    def nodes(self) -> tuple[NodeView, ...]:
        """Return every node once, in the order of the tiers."""
        return tuple({node.name: node for _, nodes in self.tiers for node in nodes}.values())

    @property
    def sites(self) -> tuple[str, ...]:
        """Return the names of the sites, sorted."""
        return tuple(sorted({node.site for node in self.nodes if node.site}))
