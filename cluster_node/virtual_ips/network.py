"""Decide whether the network of this node has failed.

The node probes the other load balancers in every round. If one of them misses a probe, either node can be the
cause. So for a while the node also probes the backend servers. If it has the same trouble with those, it is the
cause. Time is counted in rounds, so a node that was too busy to run this program draws no wrong conclusion.
"""

import random
from collections import defaultdict
from collections.abc import Callable, Sequence

from cluster_node.virtual_ips.probes import Probe, Target

ISOLATED = "this node reaches no other load balancer and no server"
LOSSY = "this node loses packets"
REMEMBERED = 15  # rounds
SILENT = 3  # rounds in which the servers must answer no probe
CHECK_EVERY = 100  # rounds between two checks whether any server answers probes at all
SAMPLE = 8  # the most servers that are probed in one round
# A probe needs two packets, so this share of probes is lost if about 10 % of the packets are.
LOST_SHARE, LEAST_LOST = 0.2, 5


class Network:
    """The recent probes of this node, and what they show.

    Args:
        send: A function that sends a probe. The caller marks the answered probes before each round.
    """

    def __init__(
        self, peers: Sequence[Target], servers: Sequence[Target], send: Callable[[Target], Probe]
    ) -> None:
        self.peers, self.servers, self.send = peers, servers, send
        self.sample = servers[:SAMPLE]
        self.to_peers: list[Probe] = []
        self.to_servers: list[Probe] = []
        self.checks: list[Probe] = []
        self.rounds, self.is_isolated, self.servers_answer = 0, False, False

    def next_round(self) -> str:
        """Evaluate the probes, and send new ones. Return ISOLATED, LOSSY, or "" if the network works."""
        self._forget_old_probes()
        was_isolated, self.is_isolated = self.is_isolated, self._hears_nothing()
        if was_isolated and not self.is_isolated:
            self.to_peers, self.to_servers = [], []  # the probes of an outage are not packet loss
            self.rounds = 0  # check the servers now
        if self.is_isolated or misses_probes(self.to_peers):
            self._probe_servers()
        self.to_peers += map(self.send, self.peers)
        self._check_servers()
        if self.is_isolated:
            return ISOLATED
        return LOSSY if is_lossy(self.to_servers) else ""

    def _forget_old_probes(self) -> None:
        for probes in (self.to_peers, self.to_servers):
            for probe in probes:
                probe.age += 1
            probes[:] = [probe for probe in probes if probe.age <= REMEMBERED]

    def _hears_nothing(self) -> bool:
        ages = {probe.age for probe in self.to_servers}
        recent = (probe for probe in (*self.to_peers, *self.to_servers) if probe.age <= SILENT + 1)
        is_silent = ages >= set(range(1, SILENT + 1)) and not any(probe.answered for probe in recent)
        return is_silent and (self.is_isolated or self.servers_answer)

    def _check_servers(self) -> None:
        """Probe some servers now and then. The node can only count as isolated if they usually answer."""
        if any(probe.answered for probe in (*self.checks, *self.to_servers)):
            self.servers_answer = True
        elif self.rounds % CHECK_EVERY == REMEMBERED:
            self.servers_answer = False
        if self.rounds % CHECK_EVERY == 0:
            self.checks = list(map(self.send, self._some_servers()))
        self.rounds += 1

    def _some_servers(self) -> list[Target]:
        return random.sample(self.servers, min(SAMPLE, len(self.servers)))

    def _probe_servers(self) -> None:
        if not any(probe.answered for probe in self.to_servers if probe.age == 1):  # they may all be down
            self.sample = self._some_servers()
        self.to_servers += map(self.send, self.sample)


def histories(probes: Sequence[Probe]) -> dict[Target, str]:
    """Return the results of each target that has answered at all, oldest first: "+" if answered, otherwise "-"."""
    found: dict[Target, str] = defaultdict(str)
    for probe in probes:
        if probe.age:
            found[probe.target] += "+" if probe.answered else "-"
    return {target: history for target, history in found.items() if "+" in history}


def misses_probes(probes: Sequence[Probe]) -> bool:
    """Return whether a target has answered some of the probes, but not all."""
    return any("-" in history for history in histories(probes).values())


def is_lossy(probes: Sequence[Probe]) -> bool:
    """Return whether many probes were lost, and on the way to most addresses.

    A server counts only if it missed a probe between two answers. Otherwise, it may just have stopped or started.
    """
    found = histories(probes)
    addresses = {address for address, _ in found}
    affected = {address for (address, _), history in found.items() if "-" in history.strip("-")}
    results = "".join(history.rstrip("-") for history in found.values())  # the last answers may still come
    lost = results.count("-")
    return len(affected) > max(1, len(addresses) / 2) and lost >= max(LEAST_LOST, LOST_SHARE * len(results))
