"""Schedule the security updates of each node, so that enough redundant nodes stay available.

The update window is divided into slots of equal length, and each node is assigned to one slot. Debian's own timer
starts the updates on the node, without the control machine. A node does not check whether the other nodes are
healthy before it begins, so the schedule relies on synchronised clocks.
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

MINUTES_PER_DAY = 24 * 60
MIN_SLOT_MINUTES = 15  # enough to fetch the package index, install a few packages and reboot
# In a group with at least LARGE_GROUP_SIZE nodes, several nodes are allowed to update at the same time, because
# the default window has room for only 16 slots.
LARGE_GROUP_SIZE = 17
UPDATE_FRACTION = 0.75  # the fraction of a slot that is for the updates; the rest is for the reboot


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
    def update_minutes(self) -> int:
        """Return the number of minutes that the updates may take before the reboot."""
        return int(self.length * UPDATE_FRACTION)

    @property
    def end(self) -> int:
        """Return the end of the slot, in minutes after the start of the window."""
        return self.begin + self.length


@dataclass(frozen=True)
class Limit:
    """How many nodes of a group may install updates at the same time."""

    nodes: frozenset[str]
    max_concurrent: int = 1


def limits(cluster: Cluster) -> list[Limit]:
    """Return how many nodes may update at once, for each group of nodes that do the same work.

    Normally, one node of each group updates at a time. If the window is too short for that, a quarter of a group's
    nodes may update together. This higher limit applies only to groups that do not set `one_at_a_time`, and to
    groups with at least LARGE_GROUP_SIZE nodes.
    """
    topology, window = cluster.topology, window_minutes(cluster.topology)
    groups = [(group, frozenset(group.nodes) & topology.nodes.keys()) for group in cluster.members()]
    strict = [Limit(nodes) for _, nodes in groups]
    largest = max((len(limit.nodes) for limit in strict), default=0)
    too_short = largest * MIN_SLOT_MINUTES > window  # if so, skip the slow slot assignment
    if not too_short and shortest_window(assign_slots(topology, strict)) <= window:
        return strict
    return [Limit(nodes, 1 if must_update_serially(group) else max(1, len(nodes) // 4)) for group, nodes in groups]


def must_update_serially(group: Members) -> bool:
    """Return whether a group must update one node at a time, however short the window is."""
    return group.one_at_a_time and len(group.nodes) < LARGE_GROUP_SIZE


def assign_slots(topology: Topology, group_limits: Sequence[Limit]) -> dict[str, int]:
    """Assign a slot number to each node, starting at 0.

    A node gets the first slot that still has room in every group that the node belongs to. This is greedy graph
    colouring, which visits the nodes in the order of the topology file.
    """
    used: Counter[tuple[int, int]] = Counter()  # number of nodes, by group and slot
    slot_of: dict[str, int] = {}
    limits_of: dict[str, list[tuple[int, int]]] = {}  # (group number, limit) for each group of a node
    for number, limit in enumerate(group_limits):
        for node in limit.nodes:
            limits_of.setdefault(node, []).append((number, limit.max_concurrent))
    for node in topology.nodes:
        node_limits = limits_of.get(node, [])
        slot = next(
            slot for slot in count() if all(used[number, slot] < maximum for number, maximum in node_limits)
        )
        used.update((number, slot) for number, _ in node_limits)
        slot_of[node] = slot
    return slot_of


@cached_per_topology
def slot_numbers(topology: Topology, services: Services) -> dict[str, int]:
    """Return the slot number of each node, starting at 0."""
    return assign_slots(topology, limits(Cluster(topology, services)))


def shortest_window(slot_of: Mapping[str, int]) -> int:
    """Return how many minutes the update window must have for these slot numbers."""
    return (max(slot_of.values(), default=0) + 1) * MIN_SLOT_MINUTES


@cached_per_topology
def slots(topology: Topology, services: Services) -> dict[str, Slot]:
    """Return the slot of each node. All slots have the same length, and together they fill the window."""
    slot_of = slot_numbers(topology, services)
    length = window_minutes(topology) // (max(slot_of.values(), default=0) + 1)
    return {node: Slot(number * length, length) for node, number in slot_of.items()}


def time_of_day(topology: Topology, offset: int) -> str:
    """Return the time of day that is `offset` minutes after the start of the window, in the format "HH:MM"."""
    hours, minutes = topology.hardening.updates.start.split(":")
    minute_of_day = (int(hours) * 60 + int(minutes) + offset) % MINUTES_PER_DAY
    return f"{minute_of_day // 60:02}:{minute_of_day % 60:02}"


def window_minutes(topology: Topology) -> int:
    """Return the length of the update window in minutes."""
    return topology.hardening.updates.span // MINUTE


def window_fits_all_slots(cluster: Cluster) -> Iterator[Problem]:
    """Report an update window that is too short for all slots."""
    topology = cluster.topology
    if not topology.hardening.enabled or not topology.hardening.updates.enabled:
        return
    min_minutes = shortest_window(slot_numbers(topology, cluster.services))
    if window_minutes(topology) < min_minutes:
        message = f"is too short: updating redundant nodes one after another takes {min_minutes} minutes"
        extend_hint = f"set `span: {min_minutes}m` or more"
        hint = extend_hint if min_minutes <= MINUTES_PER_DAY else "disable `updates`, and install updates by hand"
        yield Problem(("hardening", "updates", "span"), message, hint)
