"""The targets of `cluster drill`: services whose nodes can take over from each other."""

from collections.abc import Sized
from dataclasses import dataclass

from cluster_cli.contract.members import Document, Members

MAJORITY = 3  # the smallest number of voters that keeps a majority when one of them fails


def too_few(voters: Sized, kind: str) -> str:
    """Return a message if the voters would lose their majority with one failure; otherwise an empty string.

    Args:
        kind: What the message calls the voters, for example "nodes".
    """
    return "" if len(voters) >= MAJORITY else f"fewer than three {kind} vote"


@dataclass(frozen=True)
class DrillTarget:
    """A service of which one node can fail.

    Attributes:
        name: The name in the format "KIND/NAME", for example "database/main".
        members: The service's groups of nodes. Faults are caused on the nodes of the first group.
        unit: The systemd unit of the service's server.
        port: The port of the server; 0 if it has none.
        needs_force: Why the service would not survive the failure of a node; empty if it would.
        only_process: Whether to omit the faults that affect a whole node, because another target covers them.
        clients_wait: Whether clients lose nothing even while all nodes are down, because they wait.
        data: The directory with the service's data; empty if it writes none.
        configuration: The configuration file, which a drill can corrupt; empty if there is none.
        certificate: The name of the certificate that clients verify; empty if there is none.
    """

    name: str
    members: tuple[Members, ...]
    unit: str
    port: int
    needs_force: str = ""
    only_process: bool = False
    clients_wait: bool = False
    data: str = ""
    configuration: str = ""
    certificate: str = ""

    @property
    def nodes(self) -> tuple[str, ...]:
        """Return the nodes that can fail."""
        return self.members[0].nodes

    @property
    def tolerates(self) -> int:
        """Return how many nodes can fail at the same time."""
        return len(self.nodes) if self.clients_wait else min(group.may_fail for group in self.members)

    def active(self, document: Document) -> str | None:
        """Return the one node that serves clients now, from the status document; None if several do."""
        return self.members[0].active(document)
