"""Give each node a turn for the work that it does by itself, such as security updates and restarts.

The update window is divided into slots of equal length, and each node is assigned to one slot. If one night has
too few slots, the turns are spread over several nights. Before it begins, a node asks the other members of its
groups whether they are up (cluster_node/base/turns.py).
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import count
from math import ceil

from cluster_cli.contract.members import Members
from cluster_cli.contract.service import Cluster, Services
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.fields import MINUTE
from cluster_cli.topology.model import Topology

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
        night: Which night of the cycle has the slot, starting at 0.
        nights: The number of nights after which the slot repeats.
    """

    begin: int
    length: int
    night: int = 0
    nights: int = 1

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

    One node of each group updates at a time, unless one night is too short for that.
    """
    topology = cluster.topology
    groups = [(group, frozenset(group.nodes) & topology.nodes.keys()) for group in cluster.members()]
    strict = [Limit(nodes) for _, nodes in groups]
    largest = max((len(limit.nodes) for limit in strict), default=0)
    too_short = largest > slots_per_night(topology)  # if so, skip the slow slot assignment
    if not too_short and slot_count(assign_slots(topology, strict)) <= slots_per_night(topology):
        return strict
    return [Limit(nodes, max_concurrent(group, len(nodes))) for group, nodes in groups]


def max_concurrent(group: Members, size: int) -> int:
    """Return how many of a group's `size` nodes may update together: a quarter, if the group tolerates that."""
    if group.one_at_a_time and size < LARGE_GROUP_SIZE:
        return 1
    return max(1, min(size // 4, group.tolerated_failures))


def assign_slots(topology: Topology, group_limits: Sequence[Limit]) -> dict[str, int]:
    """Assign a slot number to each node, starting at 0.

    A node gets the first slot in which each of its groups still has room, and has no node of another site. This is
    greedy graph colouring, which visits the nodes in the order of the topology file.
    """
    sites: dict[tuple[int, int], list[str | None]] = {}  # the site of each node, by group and slot
    slot_of: dict[str, int] = {}
    limits_of: dict[str, list[tuple[int, int]]] = {}  # (group number, limit) for each group of a node
    for number, limit in enumerate(group_limits):
        for name in limit.nodes:
            limits_of.setdefault(name, []).append((number, limit.max_concurrent))

    def has_room(number: int, slot: int, maximum: int, site: str | None) -> bool:
        taken = sites.get((number, slot))
        return not taken or (len(taken) < maximum and taken[0] == site)

    for name, node in topology.nodes.items():
        own = limits_of.get(name, [])
        slot_of[name] = next(
            slot for slot in count() if all(has_room(number, slot, maximum, node.site) for number, maximum in own)
        )
        for number, _ in own:
            sites.setdefault((number, slot_of[name]), []).append(node.site)
    return slot_of


@cached_per_topology
def slot_numbers(topology: Topology, services: Services) -> dict[str, int]:
    """Return the slot number of each node, starting at 0."""
    return assign_slots(topology, limits(Cluster(topology, services)))


def slot_count(slot_of: Mapping[str, int]) -> int:
    """Return how many slots these slot numbers need."""
    return max(slot_of.values(), default=0) + 1


def slots_per_night(topology: Topology) -> int:
    """Return how many slots fit into the update window."""
    return window_minutes(topology) // MIN_SLOT_MINUTES


@cached_per_topology
def slots(topology: Topology, services: Services) -> dict[str, Slot]:
    """Return the slot of each node. All slots have the same length, and those of one night fill the window."""
    slot_of = slot_numbers(topology, services)
    nights = ceil(slot_count(slot_of) / slots_per_night(topology))
    per_night = ceil(slot_count(slot_of) / nights)
    length = window_minutes(topology) // per_night
    return {
        node: Slot(number % per_night * length, length, number // per_night, nights)
        for node, number in slot_of.items()
    }


def time_of_day(topology: Topology, offset: int) -> str:
    """Return the time of day that is `offset` minutes after the start of the window, in the format "HH:MM"."""
    hours, minutes = topology.hardening.updates.start.split(":")
    minute_of_day = (int(hours) * 60 + int(minutes) + offset) % MINUTES_PER_DAY
    return f"{minute_of_day // 60:02}:{minute_of_day % 60:02}"


def window_minutes(topology: Topology) -> int:
    """Return the length of the update window in minutes."""
    return topology.hardening.updates.span // MINUTE
