"""Format the output of `cluster bench` for compute nodes."""

from collections.abc import Mapping
from typing import Any

from rich.console import Group
from rich.text import Text

from cluster_cli.commands.show.columns import Cell, Columns, header_row
from cluster_cli.operations.bench.targets import Target
from cluster_cli.render.workspace import Workspace, command_line

Row = Mapping[str, Any]
NODE_COLUMNS = {"cores": "cores", "size": "size", "gflops": "GFLOPS", "memory_gb_per_second": "memory GB/s"}
LINK_COLUMNS = {"latency_us": "latency µs", "mb_per_second": "MB/s"}


def table(title: str, columns: Mapping[str, str], rows: Mapping[str, Row]) -> Columns:
    """Return the figures of nodes or of links."""

    def cells(name: str, row: Row) -> tuple[Cell, ...]:
        values = (row.get(key, "") for key in columns)
        figures = (f"{value:.1f}" if isinstance(value, float) else str(value) for value in values)
        return name, *figures, Text(row["error"] or ("slow" if row["slow"] else ""), style="red")

    lines = [header_row(title, *columns.values(), ""), *(cells(name, row) for name, row in rows.items())]
    return Columns(lines, right=tuple(range(1, len(columns) + 1)))


def bench_result(document: Row) -> Group:
    """Return the figures of each node and link, and the nodes that were left out."""
    links = {" to ".join(row["nodes"]): row for row in document["links"]}
    return Group(
        table("node", NODE_COLUMNS, {row["node"]: row for row in document["nodes"]}),
        *([table("link", LINK_COLUMNS, links)] if links else []),
        *(Text(f"{node} was not measured: it is {state}") for node, state in document["skipped"].items()),
    )


def next_step(workspace: Workspace, target: Target, document: Row) -> str:
    """Return the command to suggest after a benchmark."""
    if not document["passed"] and workspace.topology.traits.builds_images:
        return "measure again on an idle machine: the nodes of a lab share its processors"
    if node := next((row["node"] for row in document["nodes"] if row["error"] or row["slow"]), None):
        return f"measure again; if {node} is still behind: {command_line(workspace, f'node drain {node}')}"
    if not document["passed"]:
        return f"check the marked links' cables, then: {command_line(workspace, f'bench {target.name}')}"
    return f"measure what happens during a failure: {command_line(workspace, 'drill slurm/controllers')}"
