"""`cluster status --watch`: refresh the status, and show what changed."""

import json
import time
from collections import deque
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

import click
from rich.console import Console, Group
from rich.live import Live
from rich.text import Text

from cluster_cli.base.run_results import tone
from cluster_cli.commands.show.console import Output
from cluster_cli.commands.show.status import summary, tables
from cluster_cli.operations.status.changes import changes
from cluster_cli.runs.history.timing import duration_text

Document = Mapping[str, Any]
Recent = deque[tuple[str, Mapping[str, str]]]  # (time, change), newest first
CHANGES, RUNS = 8, 5  # number of changes and runs that are shown
TONE_STYLES = {"ok": "green", "warn": "yellow", "bad": "bold red"}
STYLES = {"worse": "red", "better": "green", "moved": "cyan"}


def watch(
    read_status: Callable[[], Document], every: float, *, as_json: bool, console: Console | None = None
) -> None:
    """Show the status until Ctrl-C: as JSON Lines if requested, else full-screen on a terminal, else as text."""
    screen = console or Output()
    try:
        documents = documents_with_changes(read_status, every)
        if as_json:
            for document in documents:
                click.echo(json.dumps(document))
        elif screen.is_terminal:
            draw(documents, every, screen)
        else:
            for document in documents:
                for line in lines(document):
                    click.echo(line)
    except KeyboardInterrupt:
        return


def documents_with_changes(
    read_status: Callable[[], Document], every: float, pause: Callable[[float], None] = time.sleep
) -> Iterator[Document]:
    """Yield status documents forever, each with the `changes` since the previous one (None in the first)."""
    before: Document | None = None
    while True:
        document = read_status()
        yield {**document, "changes": None if before is None else changes(before, document)}
        before = document
        pause(every)


def draw(documents: Iterator[Document], every: float, console: Console) -> None:
    """Redraw the screen for each document."""
    recent: Recent = deque(maxlen=CHANGES)
    with Live(console=console, auto_refresh=False, screen=True) as live:
        for document in documents:
            recent.extendleft((time_of(document), change) for change in reversed(document["changes"] or ()))
            live.update(frame(document, recent, every), refresh=True)


def frame(document: Document, recent: Recent, every: float) -> Group:
    """Return one screen: the summary, recent changes, and the tables of `status`."""
    now = time_of(document)
    change_lines = [
        Text.assemble((f"  {at} ", "dim"), (change["what"], STYLES[change["kind"]] + (" bold" * (at == now))))
        for at, change in recent
    ]
    title = (
        [Text("changes", style="bold"), *change_lines] if change_lines else [Text("no changes yet", style="dim")]
    )
    footer = Text(f"refreshed every {every:g} s; Ctrl-C to quit", style="dim")
    return Group(*summary(document), footer, *title, *tables(document), *run_lines(document["runs"][:RUNS]))


def run_lines(runs: Sequence[Mapping[str, Any]]) -> Iterator[Text]:
    """Yield the last runs of `cluster`, newest first."""
    if runs:
        yield Text("last runs", style="bold")
    for row in runs:
        took = "" if row["seconds"] is None else f" after {duration_text(row['seconds'])}"
        what = " ".join(filter(None, (row["verb"], row["about"])))
        style = TONE_STYLES[tone(row["result"])]
        yield Text.assemble(
            (f"  {row['started'][:16].replace('T', ' ')} ", "dim"),
            f"{what}: ",
            (f"{row['result']}{took}", style),
            (f"  {row['who']}", "dim"),
        )


def lines(document: Document) -> Iterator[str]:
    """Yield lines for a log: first the state, then only changes."""
    first, at = document["changes"] is None, f"{document['at'][:19]}Z"
    if first:
        yield f"{at} {document['cluster']} is {'healthy' if document['healthy'] else 'not healthy'}"
        yield from (f"{at} {problem}" for problem in document["problems"])
    yield from (f"{at} {change['what']}" for change in document["changes"] or ())


def time_of(document: Document) -> str:
    """Return the time of a document (UTC)."""
    return str(document["at"][11:19])
