"""Convert the addresses on which a load balancer listens to the `address` field of its frontends."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass

from cluster_cli.operations.adopt.source import CopyError, OmitError, ReviewNote, SourceLine

WILDCARD_ADDRESSES = ("", "*", "0.0.0.0", "::")


@dataclass(frozen=True)
class Addresses:
    """The addresses on which a load balancer can listen.

    Attributes:
        node: The name of the machine that runs the load balancer.
        nodes: The node name for each IP address.
        shared: The virtual IPs, which the nodes share.
    """

    node: str
    nodes: Mapping[str, str]
    shared: Collection[str]

    def field(self, address: str, source: SourceLine, notes: list[ReviewNote]) -> dict[str, str]:
        """Return the field `address` of a frontend, or no field if the frontend listens on all addresses.

        Raises CopyError or OmitError if the converted frontend would be reachable from more networks than before.
        """
        if address in WILDCARD_ADDRESSES:
            return {}
        if address in self.shared:
            return {"address": address}
        if is_local(address):
            raise CopyError("it accepts connections only from its own machine")
        if self.shared:
            raise OmitError(f"it listens on {address}, which the load balancer's other nodes do not have")
        if [ip for ip, name in self.nodes.items() if name == self.node] != [address]:
            raise CopyError(f"it listens only on {address}")
        notes.append(
            ReviewNote(source, address, "the frontend will listen on all addresses, as this is not a virtual IP")
        )
        return {}


def is_local(address: str) -> bool:
    """Return whether only programs on the same machine can reach an address."""
    return address.startswith(("127.", "::1", "localhost"))
