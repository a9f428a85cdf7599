"""The output of `cluster forecast`."""

from collections.abc import Iterator, Mapping
from typing import Any

from rich.box import SIMPLE_HEAD
from rich.console import Group
from rich.table import Table
from rich.text import Text

from cluster_cli.base.counts import size
from cluster_cli.base.durations import short_duration
from cluster_cli.operations.forecast.findings import ALARMING, FULL, RUNS_OUT, SHORT, STEADY, UNCLEAR

Document = Mapping[str, Any]


def table(document: Document) -> Group:
    """Return a table of the resources that will run out, followed by lines on the remaining resources."""
    rows = document["resources"]
    silent = [
        Text(f"{node} does not answer: {row['why']}", style="red")
        for node, row in document["watchers"].items()
        if row["why"]
    ]
    alarming = [row for row in rows if row["state"] in ALARMING]
    return Group(*silent, *([alarming_table(alarming)] if alarming else []), *other_lines(document))


def alarming_table(rows: list[Document]) -> Table:
    """Return the table of resources that are at their limit, or will be."""
    table = Table("node", "resource", "used", "per day", "runs out (UTC)", "90 %", box=SIMPLE_HEAD, pad_edge=False)
    table.add_column("advice", overflow="fold")
    for row in rows:
        style = "bold red" if row["state"] == FULL else "yellow"
        used = f"{amount(row, row['used'])} of {amount(row, row['limit'])}"
        grows = f"+{amount(row, row['per_day'])}" if row["per_day"] else ""
        when, interval = "now", ""
        if row["state"] == RUNS_OUT:
            run_out = row["runs_out"]
            when, interval = (
                moment(run_out["expected"]),
                f"{moment(run_out['earliest'])} to {moment(run_out['latest'])}",
            )
        table.add_row(
            Text(row["node"], style=style), resource_name(row), used, grows, when, interval, row["advice"]
        )
    return table


def other_lines(document: Document) -> Iterator[Text]:
    """Yield a line for each resource with an unclear forecast, then count those that are steady or too new."""
    rows, period = document["resources"], short_duration(document["within_seconds"])
    for row in rows:
        if row["state"] == UNCLEAR:
            chance = f"{100 * row['chance']:.0f} % probable"
            yield Text(
                f"{row['node']} {resource_name(row)} may run out within {period} ({chance}), "
                "but the history is too irregular to say when"
            )
    short = [row for row in rows if row["state"] == SHORT]
    if short:
        had = max(row["history_seconds"] for row in short)
        yield Text(
            f"{resource_count(len(short))} without forecast: less than {short_duration(had)} of history is "
            f"available, and {short_duration(document['needed_seconds'])} are needed",
            style="yellow",
        )
    steady = sum(row["state"] == STEADY for row in rows)
    if steady:
        yield Text(f"{resource_count(steady)} will not run out within {period}", style="green")
    if not rows:
        yield Text("no monitoring node has any history yet", style="yellow")


def resource_count(number: int) -> str:
    """Return the number of resources as text."""
    return f"{number} resource" + "s" * (number != 1)


def resource_name(row: Document) -> str:
    """Return the name of the resource, with its mount point or frontend."""
    return f"{row['resource']} {row['what']}".strip()


def amount(row: Document, value: float) -> str:
    """Return a value with its unit. Only bytes need one."""
    return size(value) if row["unit"] == "bytes" else f"{value:.0f}"


def moment(iso: str | None) -> str:
    """Return a date with time, or "later"."""
    return iso[:16].replace("T", " ") if iso else "later"
