"""Addresses on which a load balancer listens."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass

from cluster_cli.operations.adopt.source import CopyError, Left, OmitError, SourceLine

EVERYWHERE = ("", "*", "0.0.0.0", "::")


@dataclass(frozen=True)
class Addresses:
    """The addresses on which a load balancer can listen.

    Attributes:
        node: The name of the machine that runs the load balancer.
        nodes: The node name for each IP address.
        shared: The virtual IPs.
    """

    node: str
    nodes: Mapping[str, str]
    shared: Collection[str]

    def field(self, address: str, source: SourceLine, left: list[Left]) -> dict[str, str]:
        """Return the field `address` of a frontend, or no field if the frontend listens on all addresses.

        Raises CopyError or OmitError if the converted frontend would be reachable from more networks than before.
        """
        if address in EVERYWHERE:
            return {}
        if address in self.shared:
            return {"address": address}
        if is_local(address):
            raise CopyError("it only serves its own machine")
        if self.shared:
            raise OmitError(f"it listens on {address}, which the other nodes of the load balancer do not have")
        if [each for each, name in self.nodes.items() if name == self.node] != [address]:
            raise CopyError(f"it listens only on {address}")
        left.append(
            Left(source, address, "a frontend listens on a virtual IP or on all addresses; it will use all")
        )
        return {}


def is_local(address: str) -> bool:
    """Return whether only programs on the same machine can reach an address."""
    return address.startswith(("127.", "::1", "localhost"))
