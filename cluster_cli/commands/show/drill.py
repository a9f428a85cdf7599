"""The output of `cluster drill`."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from rich.console import Group, RenderableType
from rich.text import Text

from cluster_cli.commands.show.columns import Cell, Columns, titles
from cluster_cli.operations.drills.catalogue import Drill
from cluster_cli.operations.drills.result import FAILED, IMPOSSIBLE, PASSED, UNMEASURED

STYLES = {PASSED: "bold green", FAILED: "bold red", IMPOSSIBLE: "yellow", UNMEASURED: "yellow"}
HEADER = ("client", "requests", "failed", "longest outage", "lost writes")


def drill_list(known: Sequence[Drill]) -> Columns:
    """Return a table of all drills, each with its description."""
    return Columns([titles("drill", "what happens"), *((drill.name, description(drill)) for drill in known)])


def description(drill: Drill) -> Text:
    """Return what a drill does and, if it needs --force, why. For an impossible drill, return only the reason."""
    text = Text(drill.fault.what.format(node="a node", unit=drill.target.unit))
    if drill.impossible:
        return Text(f"not possible here: {drill.impossible}", style="dim")
    return text.append(f"; needs --force: {drill.needs_force}" if drill.needs_force else "", style="yellow")


def drill_results(document: Mapping[str, Any]) -> Group:
    """Return what clients noticed in each drill, and the verdicts."""
    return Group(*(part for row in document["drills"] for part in drill_result(row)))


def drill_result(row: Mapping[str, Any]) -> Iterator[RenderableType]:
    """Yield the verdict, the times and the clients of a drill."""
    yield Text.assemble((row["drill"], "bold"), " ", (row["verdict"], STYLES[row["verdict"]]))
    yield Columns([("", Text(reason, style="red")) for reason in row["reasons"]])
    if row["impossible"]:
        yield Columns([("", f"not possible here: {row['impossible']}")])
        return
    if not row["nodes"]:  # the fault could not be injected
        return
    yield Columns([("", times(row["moments"]))])
    if row["alerts"]:
        yield Columns([("", f"noticed by the alerts {', '.join(row['alerts'])}")])
    yield Columns([titles(*HEADER), *map(client, row["clients"])], right=(1, 2, 3, 4))
    yield Columns([("", f"{name} was not measured: {why}") for name, why in row["unmeasured"].items()])


def times(moments: Mapping[str, float | None]) -> str:
    """Return a line with the time of each known event of a drill, in seconds after the fault."""
    known = {name.replace("_", " "): at for name, at in moments.items() if at is not None}
    return "after the fault: " + ", ".join(f"{name} {at:g} s" for name, at in known.items())


def client(row: Mapping[str, Any]) -> tuple[Cell, ...]:
    """Return the row of a client."""
    lost = "" if row["lost"] is None else str(row["lost"])
    return row["name"], str(row["requests"]), f"{row['failed_percent']:g} %", f"{row['outage']:g} s", lost
