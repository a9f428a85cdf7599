"""Format the output of `cluster forecast`."""

from collections.abc import Iterator, Mapping
from typing import Any

from rich.console import Group, RenderableType
from rich.text import Text

from cluster_cli.base.counts import format_size
from cluster_cli.base.durations import short_duration
from cluster_cli.commands.show.columns import Columns
from cluster_cli.operations.forecast.findings import ALARMING_STATES, FULL, RUNS_OUT, SHORT, STEADY, UNCLEAR

Document = Mapping[str, Any]


def forecast_text(document: Document) -> Group:
    """Return the resources that will run out, followed by a summary of all other resources."""
    rows = document["resources"]
    unreachable = [
        Text(f"{node} does not answer: {row['why']}", style="red")
        for node, row in document["watchers"].items()
        if row["why"]
    ]
    alarming = [line for row in rows if row["state"] in ALARMING_STATES for line in alarming_lines(row)]
    return Group(*unreachable, *alarming, *summary_lines(document))


def alarming_lines(row: Document) -> Iterator[RenderableType]:
    """For a resource that has reached or will reach its limit, yield its usage, when it runs out, and advice."""
    style = "bold red" if row["state"] == FULL else "yellow"
    used = f"{format_amount(row, row['used'])} of {format_amount(row, row['limit'])} used"
    growth = f", +{format_amount(row, row['per_day'])} per day" if row["per_day"] else ""
    yield Text.assemble((f"{row['node']} {resource_name(row)}", style), f": {used}{growth}")
    yield Columns([("", "runs out", run_out_time(row)), ("", "advice", row["advice"])])


def run_out_time(row: Document) -> str:
    """Return when a resource is expected to run out, with the prediction interval."""
    if row["state"] != RUNS_OUT:
        return "now"
    expected, earliest, latest = (format_time(row["runs_out"][key]) for key in ("expected", "earliest", "latest"))
    return f"{expected} (90 %: {earliest} to {latest}, UTC)"


def summary_lines(document: Document) -> Iterator[Text]:
    """Yield a line for each resource that might run out, but whose history is too irregular to say when.

    Then yield the number of resources with too little history, and the number of those that will not run out.
    """
    rows, period = document["resources"], short_duration(document["within_seconds"])
    for row in rows:
        if row["state"] == UNCLEAR:
            probability = f"{100 * row['chance']:.0f} % probable"
            yield Text(
                f"{row['node']} {resource_name(row)} may run out within {period} ({probability}), "
                "but the history is too irregular to say when"
            )
    too_short = [row for row in rows if row["state"] == SHORT]
    if too_short:
        longest_history = max(row["history_seconds"] for row in too_short)
        yield Text(
            f"{resource_count(len(too_short))} without forecast: "
            f"less than {short_duration(longest_history)} of history is available, "
            f"and {short_duration(document['needed_seconds'])} are needed",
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


def format_amount(row: Document, value: float) -> str:
    """Return a value as text. Only a number of bytes is shown with a unit."""
    return format_size(value) if row["unit"] == "bytes" else f"{value:.0f}"


def format_time(iso_time: str | None) -> str:
    """Return the date and time to the minute, or "later" if `iso_time` is None."""
    return iso_time[:16].replace("T", " ") if iso_time else "later"
