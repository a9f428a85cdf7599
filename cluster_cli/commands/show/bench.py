"""The output of `cluster bench`."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from rich.console import Group, RenderableType
from rich.text import Text

from cluster_cli.base.counts import count
from cluster_cli.commands.show.columns import Cell, Columns, titles
from cluster_cli.operations.bench.targets import Target
from cluster_cli.operations.bench.words import TITLES, milliseconds, stickiness, unit
from cluster_cli.operations.drills.catalogue import drills
from cluster_cli.render.workspace import Workspace, command_line

PERCENTILES = {"50": "50 %", "95": "95 %", "99": "99 %", "100": "longest"}
Row = Mapping[str, Any]


def target_list(known: Sequence[Target]) -> Columns:
    """Return a table of the targets, each with its address or the reason why it cannot be measured."""
    rows = [
        (each.name, Text(f"not possible: {each.impossible}", style="dim") if each.impossible else each.address)
        for each in known
    ]
    return Columns([titles("target", "address"), *rows])


def result(document: Row) -> Group:
    """Return the figures of each phase, the requests per server, and notes on what could not be measured."""
    return Group(*tables(document))


def tables(document: Row) -> Iterator[RenderableType]:
    """Yield the parts of the output."""
    connections = count(document["connections"], "connection")
    yield Text.assemble((document["target"], "bold"), f", {connections} from {document['clients_on'] or 'here'}")
    header = titles("", unit(document["target"]), "per s", "failed", *PERCENTILES.values())
    yield Columns([header, *map(part, document["parts"])], right=tuple(range(1, len(header))))
    yield Columns([("", Text(reason, style="red")) for reason in reasons(document)])
    if document["servers"]:
        header = titles("server", "requests", "share", "by weight")
        yield Columns([header, *map(server, document["servers"])], right=(1, 2))
    if document["sticky"]:
        yield Text(stickiness(document["sticky"]), style="red" if document["sticky"]["moved"] else "")
    yield from map(Text, document["notes"])


def part(row: Row) -> tuple[Cell, ...]:
    """Return the table row for one phase of the benchmark."""
    failed = Text(str(row["failed"]), style="red" if row["failed"] else "")
    latencies = (milliseconds(row["latency"].get(each)) for each in PERCENTILES)
    return TITLES[row["part"]], str(row["requests"]), f"{row['per_second']:.0f}", failed, *latencies


def reasons(document: Row) -> Iterator[str]:
    """Yield why requests failed in each phase."""
    for row in document["parts"]:
        for reason, number in row["errors"].items():
            yield f"{TITLES[row['part']]}: {number} failed: {reason}"


def server(row: Row) -> tuple[Cell, ...]:
    """Return the row of a server."""
    expected = "" if row["by_weight"] is None else f"{row['by_weight']:g} %"
    return f"{row['backend']}/{row['server']}", str(row["requests"]), f"{row['percent']:g} %", expected


def next_step(workspace: Workspace, target: Target, document: Row) -> str:
    """Return the command to suggest after a benchmark."""
    if any(row["failed"] for row in document["parts"]):
        return f"see why requests failed: {command_line(workspace, f'logs -n {target.nodes[0]}')}"
    service = f"load-balancer/{target.balancer}" if target.balancer and not target.database else target.name
    for drill in drills(workspace.topology):
        if drill.target.name == service and drill.usual:
            return f"measure a failure: {command_line(workspace, f'drill {drill.name}')}"
    return f"change the topology and measure again: {command_line(workspace, f'bench {target.name}')}"
