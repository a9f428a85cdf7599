"""Declare what a service needs from a node's kernel. A lab picks the kind of each node from these declarations."""

from collections.abc import Collection
from dataclasses import dataclass

NFTABLES = "nftables"  # with tables of the families ip and inet
CONTAINERS = "containers"  # the node starts containers, with cgroups of their own
CARRIER = "link carrier"  # an interface notices that its link is down, which a bond needs


@dataclass(frozen=True)
class KernelNeed:
    """What a service needs from the kernel of some nodes. It has no effect outside of labs.

    Attributes:
        title: The name of the service in messages, such as "the firewall".
        features: NFTABLES, CONTAINERS, CARRIER, and names of kernel modules. The service's role loads the modules.
        works_in_container: If not, the nodes get their own kernel. Otherwise `features` only limits the choice of
            the kernel for nodes that get their own for another reason.
    """

    title: str
    nodes: Collection[str]
    features: tuple[str, ...] = ()
    works_in_container: bool = False
