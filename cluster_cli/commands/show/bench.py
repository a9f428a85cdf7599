"""Format the output of `cluster bench`."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from rich.console import Group, RenderableType
from rich.text import Text

from cluster_cli.base.counts import count
from cluster_cli.commands.show.columns import Cell, Columns, header_row
from cluster_cli.operations.bench.targets import Target
from cluster_cli.operations.bench.words import TITLES, describe_stickiness, milliseconds, request_noun
from cluster_cli.operations.drills.catalogue import list_drills
from cluster_cli.render.workspace import Workspace, command_line

PERCENTILES = {"50": "50 %", "95": "95 %", "99": "99 %", "100": "longest"}
Row = Mapping[str, Any]


def target_list(targets: Sequence[Target]) -> Columns:
    """Return a table of the targets, each with its address or the reason why it cannot be measured."""
    rows = [
        (
            target.name,
            Text(f"not possible: {target.impossible}", style="dim") if target.impossible else target.address,
        )
        for target in targets
    ]
    return Columns([header_row("target", "address"), *rows])


def bench_result(document: Row) -> Group:
    """Return the figures of each phase, the requests per server, and notes on what could not be measured."""
    return Group(*result_parts(document))


def result_parts(document: Row) -> Iterator[RenderableType]:
    """Yield the parts of the output."""
    connections = count(document["connections"], "connection")
    yield Text.assemble((document["target"], "bold"), f", {connections} from {document['clients_on'] or 'here'}")
    header = header_row("", request_noun(document["target"]), "per s", "failed", *PERCENTILES.values())
    yield Columns([header, *map(phase_row, document["parts"])], right=tuple(range(1, len(header))))
    yield Columns([("", Text(reason, style="red")) for reason in failure_lines(document)])
    if document["servers"]:
        header = header_row("server", "requests", "share", "by weight")
        yield Columns([header, *map(server_row, document["servers"])], right=(1, 2))
    if document["sticky"]:
        yield Text(describe_stickiness(document["sticky"]), style="red" if document["sticky"]["moved"] else "")
    yield from map(Text, document["notes"])


def phase_row(row: Row) -> tuple[Cell, ...]:
    """Return the table row for one phase of the benchmark."""
    failed = Text(str(row["failed"]), style="red" if row["failed"] else "")
    latencies = (milliseconds(row["latency"].get(percentile)) for percentile in PERCENTILES)
    return TITLES[row["part"]], str(row["requests"]), f"{row['per_second']:.0f}", failed, *latencies


def failure_lines(document: Row) -> Iterator[str]:
    """Yield a line for each reason why requests failed, phase by phase."""
    for row in document["parts"]:
        for reason, number in row["errors"].items():
            yield f"{TITLES[row['part']]}: {number} failed: {reason}"


def server_row(row: Row) -> tuple[Cell, ...]:
    """Return the table row for a backend server."""
    expected = "" if row["by_weight"] is None else f"{row['by_weight']:g} %"
    return f"{row['backend']}/{row['server']}", str(row["requests"]), f"{row['percent']:g} %", expected


def next_step(workspace: Workspace, target: Target, document: Row) -> str:
    """Return the command to suggest after a benchmark."""
    if any(row["failed"] for row in document["parts"]):
        return f"see why requests failed: {command_line(workspace, f'logs -n {target.nodes[0]}')}"
    service = f"load-balancer/{target.balancer}" if target.balancer and not target.database else target.name
    for drill in list_drills(workspace.topology):
        if drill.target.name == service and drill.runs_by_default:
            return f"measure what happens during a failure: {command_line(workspace, f'drill {drill.name}')}"
    return f"change the topology and measure again: {command_line(workspace, f'bench {target.name}')}"
