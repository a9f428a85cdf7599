"""Format the output of `cluster drill`. A drill injects a fault and measures the effect on clients."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from rich.console import Group, RenderableType
from rich.text import Text

from cluster_cli.commands.show.columns import Cell, Columns, header_row
from cluster_cli.operations.drills.catalogue import Drill
from cluster_cli.operations.drills.result import FAILED, IMPOSSIBLE, PASSED, UNMEASURED

STYLES = {PASSED: "bold green", FAILED: "bold red", IMPOSSIBLE: "yellow", UNMEASURED: "yellow"}
HEADER = ("client", "requests", "failed", "longest outage", "lost writes")


def drill_list(drills: Sequence[Drill]) -> Columns:
    """Return a table of all drills, each with its description."""
    return Columns(
        [header_row("drill", "what happens"), *((drill.name, describe_drill(drill)) for drill in drills)]
    )


def describe_drill(drill: Drill) -> Text:
    """Return a description of a drill. If the drill needs --force, add the reason.

    If the drill is not possible in this cluster, return only the reason why it is not possible.
    """
    text = Text(drill.fault.description.format(node="a node", unit=drill.target.unit))
    if drill.impossible:
        return Text(f"not possible here: {drill.impossible}", style="dim")
    return text.append(f"; needs --force: {drill.needs_force}" if drill.needs_force else "", style="yellow")


def drill_results(document: Mapping[str, Any]) -> Group:
    """Return each drill's verdict and its effect on clients."""
    return Group(*(part for row in document["drills"] for part in drill_result(row)))


def drill_result(row: Mapping[str, Any]) -> Iterator[RenderableType]:
    """Yield a drill's verdict, the times of its events, and a table of its effect on each client."""
    yield Text.assemble((row["drill"], "bold"), " ", (row["verdict"], STYLES[row["verdict"]]))
    yield Columns([("", Text(reason, style="red")) for reason in row["reasons"]])
    yield Columns(
        [("", f"ignored, because it is older than the fault: {text}") for text in row.get("older_problems", ())]
    )
    if row["impossible"]:
        yield Columns([("", f"not possible here: {row['impossible']}")])
        return
    if not row["nodes"]:  # the fault could not be injected
        return
    yield Columns([("", format_event_times(row["moments"]))])
    if row["alerts"]:
        yield Columns([("", f"detected by these alerts: {', '.join(row['alerts'])}")])
    yield Columns([header_row(*HEADER), *map(client_row, row["clients"])], right=(1, 2, 3, 4))
    yield Columns([("", f"{name} was not measured: {reason}") for name, reason in row["unmeasured"].items()])


def format_event_times(event_times: Mapping[str, float | None]) -> str:
    """Return a line with the time of each known event of a drill, in seconds after the fault."""
    known_times = {name.replace("_", " "): seconds for name, seconds in event_times.items() if seconds is not None}
    return "after the fault: " + ", ".join(f"{name} {seconds:g} s" for name, seconds in known_times.items())


def client_row(row: Mapping[str, Any]) -> tuple[Cell, ...]:
    """Return the table row for a client."""
    lost = "" if row["lost"] is None else str(row["lost"])
    return row["name"], str(row["requests"]), f"{row['failed_percent']:g} %", f"{row['outage']:g} s", lost
