"""A service's place in the picture of a cluster, and its live state on the status page."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from enum import IntEnum
from typing import Literal, NamedTuple

from cluster_cli.topology.problems import FieldPath

Health = Literal["ok", "warn", "bad", "unknown"]
Tone = Health | Literal["plain"]
CLIENTS: FieldPath = ("clients",)  # the source of links that come from outside the cluster


class Layer(IntEnum):
    """The rows of the picture, from top to bottom."""

    OUTSIDE, ADDRESSES, BALANCERS, APPLICATIONS, DATA, COPIES, SUPPORT = range(7)


class Reading(NamedTuple):
    """A PromQL query. The status page shows a text for each series of its result.

    Attributes:
        text: The text, with the placeholders of an alert's summary, such as `<instance>` and `<duration>`.
        cases: Other texts and tones for certain values.
    """

    expr: str
    text: str
    tone: Tone = "ok"
    cases: Mapping[float, tuple[str, Tone]] = {}


class Line(NamedTuple):
    """A line of the status page. It says "not known" if none of its readings has a result.

    Attributes:
        holder: A metric that is 1 on the node that has a duty, such as accepting writes. The chart of the last
            hour shows which of the `candidates` that was.
    """

    label: str
    readings: tuple[Reading, ...]
    holder: str = ""
    candidates: tuple[str, ...] = ()


@dataclass(frozen=True)
class Group:
    """A box in the picture, and a section of the status page if it has `lines`.

    Attributes:
        path: The group's entry in the topology, for example ("caches", "sessions"). Links refer to it.
        title: The heading, for example "Cache · sessions".
        note: A few words below the heading, for example the software.
        addresses: What the box shows besides nodes, such as virtual IPs or external servers.
        duties: A few words for those nodes and addresses that differ from the others, for example "arbiter".
        used_by: Nodes that use the group. Each group of the layer APPLICATIONS with such a node is linked to it.
        requests: A counter of client requests. The chart of the last hour shows the rate of all such counters.
    """

    path: FieldPath
    title: str
    layer: Layer
    nodes: tuple[str, ...] = ()
    note: str = ""
    addresses: tuple[str, ...] = ()
    duties: Mapping[str, str] = field(default_factory=dict)
    used_by: tuple[str, ...] = ()
    lines: tuple[Line, ...] = ()
    requests: str = ""


class Link(NamedTuple):
    """An arrow between two groups, which can belong to any service. Links with the same ends are drawn as one."""

    source: FieldPath
    target: FieldPath
    label: str = ""


def node_line(label: str, metric: str, nodes: Iterable[str], yes: str = "up", no: str = "down") -> Line:
    """Return a line that shows a metric of 0 or 1 for each node. A node that lacks the metric is "not known"."""
    scraped = f'max by (instance) (up{{instance=~"{"|".join(nodes)}"}})'
    expr = f"min by (instance) ({metric}) and on (instance) {scraped} or 0 * {scraped} - 1"
    cases: dict[float, tuple[str, Tone]] = {
        0: (f"<instance> {no}", "bad"),
        -1: ("<instance> not known", "unknown"),
    }
    return Line(label, (Reading(expr, f"<instance> {yes}", cases=cases),))


def unit_line(label: str, unit: str, nodes: Iterable[str]) -> Line:
    """Return a line that shows whether a systemd unit runs on each node."""
    return node_line(label, f'cluster_unit_active{{unit="{unit}"}}', nodes, "running", "stopped")


def holder_line(label: str, metric: str, nodes: tuple[str, ...]) -> Line:
    """Return a line that names the node on which a metric is 1. It says "nobody" only if all nodes report 0."""
    readings = (
        Reading(f"{metric} == 1 and on () count({metric} == 1) == 1", "<instance>"),
        Reading(f"{metric} == 1 and on () count({metric} == 1) > 1", "<instance>", "bad"),
        Reading(f"count({metric} == 0) == {len(nodes)}", "nobody", "bad"),
    )
    return Line(label, readings, metric, nodes)
