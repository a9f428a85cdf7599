"""Decide whether the network of this node has failed.

This node probes the other load balancers in every round. If a probe gets no reply, the fault can be at either
end. To find out which, this node also probes the backend servers for a while. If those probes fail too, the fault
is at this node. Time is counted in rounds of probes instead of seconds. Otherwise, a pause of this program on a
busy node would look like a network failure.
"""

import random
from collections import defaultdict
from collections.abc import Callable, Sequence

from cluster_node.virtual_ips.probes import Probe, Target

ISOLATED = "this node cannot reach any other load balancer or any server"
LOSSY = "this node is losing packets"
HISTORY_ROUNDS = 15  # the number of rounds for which the result of a probe is kept
SILENT_ROUNDS = 3  # this node counts as isolated after this many rounds without a reply
CHECK_ROUNDS = 100  # the number of rounds between checks that at least one server responds to probes
SAMPLE_SIZE = 8  # the maximum number of servers that are probed in one round
# The thresholds for packet loss. A probe needs two packets, so 10 % packet loss makes about 20 % of probes fail.
MIN_LOST_RATIO, MIN_LOST_PROBES = 0.2, 5


class Network:
    """Sends this node's probes, and evaluates their recent results.

    Args:
        send: A function that sends a probe. The caller marks the answered probes before each round.
    """

    def __init__(
        self, peers: Sequence[Target], servers: Sequence[Target], send: Callable[[Target], Probe]
    ) -> None:
        self.peers, self.servers, self.send = peers, servers, send
        self.sample = servers[:SAMPLE_SIZE]
        self.peer_probes: list[Probe] = []
        self.server_probes: list[Probe] = []
        self.checks: list[Probe] = []
        self.rounds, self.is_isolated, self.servers_respond = 0, False, False

    def next_round(self) -> str:
        """Evaluate the probes, and send new ones. Return ISOLATED, LOSSY, or "" if the network is healthy."""
        self._forget_old_probes()
        was_isolated, self.is_isolated = self.is_isolated, self._detect_isolation()
        if was_isolated and not self.is_isolated:
            # probes that failed during an outage are not packet loss
            self.peer_probes, self.server_probes = ([], [])
            self.rounds = 0  # check the servers now
        if self.is_isolated or has_missed_probes(self.peer_probes):
            self._probe_servers()
        self.peer_probes += map(self.send, self.peers)
        self._check_servers()
        if self.is_isolated:
            return ISOLATED
        return LOSSY if is_lossy(self.server_probes) else ""

    def _forget_old_probes(self) -> None:
        for probes in (self.peer_probes, self.server_probes):
            for probe in probes:
                probe.age += 1
            probes[:] = [probe for probe in probes if probe.age <= HISTORY_ROUNDS]

    def _detect_isolation(self) -> bool:
        ages = {probe.age for probe in self.server_probes}
        recent = (probe for probe in (*self.peer_probes, *self.server_probes) if probe.age <= SILENT_ROUNDS + 1)
        is_silent = ages >= set(range(1, SILENT_ROUNDS + 1)) and not any(probe.answered for probe in recent)
        return is_silent and (self.is_isolated or self.servers_respond)

    def _check_servers(self) -> None:
        """Probe some servers periodically, to learn whether they normally respond to probes.

        If they do not, their silence proves nothing, and this node does not count as isolated.
        """
        if any(probe.answered for probe in (*self.checks, *self.server_probes)):
            self.servers_respond = True
        elif self.rounds % CHECK_ROUNDS == HISTORY_ROUNDS:
            self.servers_respond = False
        if self.rounds % CHECK_ROUNDS == 0:
            self.checks = list(map(self.send, self._sample_servers()))
        self.rounds += 1

    def _sample_servers(self) -> list[Target]:
        return random.sample(self.servers, min(SAMPLE_SIZE, len(self.servers)))

    def _probe_servers(self) -> None:
        if not any(probe.answered for probe in self.server_probes if probe.age == 1):
            self.sample = self._sample_servers()  # the sampled servers may all be down, so choose again
        self.server_probes += map(self.send, self.sample)


def probe_histories(probes: Sequence[Probe]) -> dict[Target, str]:
    """Return the probe results of each target that replied at least once.

    Each target gets a string with one character per probe, oldest first: "+" for a reply, "-" for no reply.
    """
    results: dict[Target, str] = defaultdict(str)
    for probe in probes:
        if probe.age:
            results[probe.target] += "+" if probe.answered else "-"
    return {target: history for target, history in results.items() if "+" in history}


def has_missed_probes(probes: Sequence[Probe]) -> bool:
    """Return whether a target has responded to some of the probes, but not all."""
    return any("-" in history for history in probe_histories(probes).values())


def is_lossy(probes: Sequence[Probe]) -> bool:
    """Return whether many probes were lost, and the losses affect most addresses.

    A server counts as affected only if it missed a probe between two replies. A server that missed only the first
    or the last probes might just have started or stopped.
    """
    by_target = probe_histories(probes)
    addresses = {address for address, _ in by_target}
    affected = {address for (address, _), history in by_target.items() if "-" in history.strip("-")}
    results = "".join(history.rstrip("-") for history in by_target.values())  # the last replies may still arrive
    lost = results.count("-")
    return len(affected) > max(1, len(addresses) / 2) and lost >= max(
        MIN_LOST_PROBES, MIN_LOST_RATIO * len(results)
    )
