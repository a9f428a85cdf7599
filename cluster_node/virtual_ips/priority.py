"""Turn the problems of this node into changes of its VRRP priority.

Most problems only lower the priority. So if the verdict is wrong, or all nodes have the problem, one of them still
holds the addresses.
"""

from collections.abc import Callable

from cluster_node.virtual_ips.network import ISOLATED, LOSSY

# See "track_file" in keepalived.conf(5). With LOWEST, the node holds an address only if no other node can. With
# FAULT, it gives its addresses up at once, and takes none.
NORMAL, LOWEST, FAULT = 0, -253, -254
LOSSY_ROUNDS = 300  # packet loss counts for this long, so that a bad link does not move an address back and forth


class Priority:
    """The result of the last round.

    An isolated node gets the state FAULT. It hears no other holder, so it would take the addresses even with the
    lowest priority. The load balancer must confirm this within `patience` rounds, because wrong settings could
    otherwise leave the addresses without a holder.

    Args:
        has_no_server: A function that returns whether the load balancer itself finds all servers down.

    Attributes:
        problem: The current problem, or "" if there is none.
        change: NORMAL, LOWEST or FAULT.
    """

    def __init__(self, patience: int, has_no_server: Callable[[], bool]) -> None:
        self.patience, self.has_no_server = patience, has_no_server
        self.problem, self.change = "", NORMAL
        self.isolated_rounds = self.lossy_rounds = 0
        self.is_confirmed = True

    @property
    def is_lossy(self) -> bool:
        """Return whether the node has lost packets recently. Its priority is then almost the lowest."""
        return self.lossy_rounds > 0

    def next_round(self, network: str, service: str) -> None:
        """Take the problems of the network and of the service into account, each "" if there is none."""
        self.lossy_rounds = LOSSY_ROUNDS if network == LOSSY else max(0, self.lossy_rounds - 1)
        if network == ISOLATED:
            self.isolated_rounds += 1
            if self.isolated_rounds % max(1, self.patience) == 0:
                self.is_confirmed = self.has_no_server()
            self.problem, self.change = ISOLATED, FAULT if self.is_confirmed else LOWEST
        else:
            self.isolated_rounds, self.is_confirmed = 0, True
            self.problem, self.change = service or (LOSSY if self.is_lossy else ""), LOWEST if service else NORMAL
