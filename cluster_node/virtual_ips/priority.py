"""Turn the problems of this node into changes of its VRRP priority.

Most problems only lower the priority. So even if the diagnosis is wrong, or if all nodes have the problem, one
node still holds the virtual IPs.
"""

from collections.abc import Callable

from cluster_node.virtual_ips.network import ISOLATED, LOSSY

# See "track_file" in keepalived.conf(5). With LOWEST, the node holds an address only if no other node can. With
# FAULT, the node releases its addresses at once, and does not take over any address.
NORMAL, LOWEST, FAULT = 0, -253, -254
LOSSY_ROUNDS = 300  # packet loss is remembered for this many rounds, so that an address does not flap


class Priority:
    """The priority change that results from the last round.

    An isolated node (one that reaches no other load balancer and no server) gets FAULT. LOWEST would not be
    enough: such a node receives no VRRP advertisements, so it would take over the addresses at any priority.

    After `confirm_rounds` rounds of isolation, the load balancer on this node must also report that all servers
    are down. If it does not, the node gets LOWEST instead of FAULT. Without that check, wrong settings could make
    every node release the addresses.

    Args:
        has_no_server: A function that returns whether the load balancer itself finds all servers down.

    Attributes:
        problem: The current problem, or "" if there is none.
        change: NORMAL, LOWEST or FAULT.
    """

    def __init__(self, confirm_rounds: int, has_no_server: Callable[[], bool]) -> None:
        self.confirm_rounds, self.has_no_server = confirm_rounds, has_no_server
        self.problem, self.change = "", NORMAL
        self.isolated_rounds = self.lossy_rounds = 0
        self.is_confirmed = True

    @property
    def is_lossy(self) -> bool:
        """Return whether the node has lost packets recently. Its priority is then almost the lowest."""
        return self.lossy_rounds > 0

    def next_round(self, network_problem: str, service_problem: str) -> None:
        """Update the priority from the network's problem and the service's problem. "" means no problem."""
        self.lossy_rounds = LOSSY_ROUNDS if network_problem == LOSSY else max(0, self.lossy_rounds - 1)
        if network_problem == ISOLATED:
            self.isolated_rounds += 1
            if self.isolated_rounds % max(1, self.confirm_rounds) == 0:
                self.is_confirmed = self.has_no_server()
            self.problem, self.change = ISOLATED, FAULT if self.is_confirmed else LOWEST
        else:
            self.isolated_rounds, self.is_confirmed = 0, True
            self.problem, self.change = (
                service_problem or (LOSSY if self.is_lossy else ""),
                LOWEST if service_problem else NORMAL,
            )
