"""Schedule the security updates of each node, so that enough redundant nodes stay available.

Debian's own timer starts the updates on the node, without the control machine. A node does not check whether the
other nodes are healthy before it begins, so the schedule relies on synchronised clocks.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import count

from cluster_cli.contract.members import Members
from cluster_cli.contract.service import Cluster, Services
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.fields import MINUTE
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem

MINUTES_A_DAY = 24 * 60
SHORTEST = 15  # minimum length of a slot in minutes: enough for the package index, a few packages and a reboot
# In a group of this size or more, several nodes may update at once, because the default window has only 16 slots.
LARGE = 17
WORKING_SHARE = 0.75  # share of a slot that is for the updates; the rest is for the reboot


@dataclass(frozen=True)
class Slot:
    """The part of the update window in which a node installs its updates.

    Attributes:
        begin: The start of the slot, in minutes after the start of the window.
        length: The length of the slot in minutes.
    """

    begin: int
    length: int

    @property
    def working(self) -> int:
        """Return the minutes for updates, before a reboot."""
        return int(self.length * WORKING_SHARE)

    @property
    def end(self) -> int:
        """Return the end in minutes after the start of the window."""
        return self.begin + self.length


@dataclass(frozen=True)
class Limit:
    """How many nodes of a group may install updates at the same time."""

    nodes: frozenset[str]
    at_once: int = 1


def limits(cluster: Cluster) -> list[Limit]:
    """Return how many nodes may update at once, for each group of nodes that do the same work.

    The limit is one node. If the window is too short for that, the limit is a quarter of each group. A group with
    `one_at_a_time` and fewer than LARGE nodes always updates one node at a time.
    """
    topology, window = cluster.topology, window_minutes(cluster.topology)
    groups = [(group, frozenset(group.nodes) & topology.nodes.keys()) for group in cluster.members()]
    strict = [Limit(nodes) for _, nodes in groups]
    largest = max((len(limit.nodes) for limit in strict), default=0)
    too_short = largest * SHORTEST > window  # avoids the assignment, which is slow for large groups
    if not too_short and shortest_window(assign(topology, strict)) <= window:
        return strict
    return [Limit(nodes, 1 if strictly_in_turns(group) else max(1, len(nodes) // 4)) for group, nodes in groups]


def strictly_in_turns(group: Members) -> bool:
    """Return whether only one node of a group may be unavailable, however short the window is."""
    return group.one_at_a_time and len(group.nodes) < LARGE


def assign(topology: Topology, group_limits: Sequence[Limit]) -> dict[str, int]:
    """Return the turn of each node, counted from 0.

    A node gets the first turn in which none of its groups is at its limit. This is greedy graph colouring, in the
    order of the topology file.
    """
    used: Counter[tuple[int, int]] = Counter()  # number of nodes, by group and turn
    turn_of: dict[str, int] = {}
    limits_of: dict[str, list[tuple[int, int]]] = {}  # for each node: (number of a group, limit of that group)
    for number, limit in enumerate(group_limits):
        for node in limit.nodes:
            limits_of.setdefault(node, []).append((number, limit.at_once))
    for node in topology.nodes:
        own = limits_of.get(node, [])
        turn = next(turn for turn in count() if all(used[number, turn] < most for number, most in own))
        used.update((number, turn) for number, _ in own)
        turn_of[node] = turn
    return turn_of


@cached_per_topology
def turns(topology: Topology, services: Services) -> dict[str, int]:
    """Return the turn of each node, starting at 0."""
    return assign(topology, limits(Cluster(topology, services)))


def shortest_window(turn_of: Mapping[str, int]) -> int:
    """Return the minimum length of the update window in minutes for these turns."""
    return (max(turn_of.values(), default=0) + 1) * SHORTEST


@cached_per_topology
def slots(topology: Topology, services: Services) -> dict[str, Slot]:
    """Return the slot of each node. The window has equal parts, one for each turn."""
    turn_of = turns(topology, services)
    length = window_minutes(topology) // (max(turn_of.values(), default=0) + 1)
    return {node: Slot(turn * length, length) for node, turn in turn_of.items()}


def clock(topology: Topology, minute: int) -> str:
    """Return the time of day, in the format "HH:MM", at a number of minutes after the start of the window."""
    hours, rest = topology.hardening.updates.start.split(":")
    at = (int(hours) * 60 + int(rest) + minute) % MINUTES_A_DAY
    return f"{at // 60:02}:{at % 60:02}"


def window_minutes(topology: Topology) -> int:
    """Return the length of the update window in minutes."""
    return topology.hardening.updates.span // MINUTE


def the_window_holds_every_turn(cluster: Cluster) -> Iterator[Problem]:
    """Report an update window that is too short for all turns."""
    topology = cluster.topology
    if not topology.hardening.enabled or not topology.hardening.updates.enabled:
        return
    shortest = shortest_window(turns(topology, cluster.services))
    if window_minutes(topology) < shortest:
        what = f"too short: redundant nodes are updated in turns, which needs {shortest} minutes here"
        longer = f"set `span: {shortest}m` or more"
        hint = longer if shortest <= MINUTES_A_DAY else "disable `updates`, and install updates by hand"
        yield Problem(("hardening", "updates", "span"), what, hint)
