"""Implement `cluster status --watch`, which refreshes the status and shows what changed."""

import json
import time
from collections import deque
from collections.abc import Callable, Iterator, Sequence

import click
from rich.console import Console, Group
from rich.live import Live
from rich.text import Text

from cluster_cli.base.run_results import result_tone
from cluster_cli.commands.show.console import OutputConsole
from cluster_cli.commands.show.status import summary, tables
from cluster_cli.contract.document import Change, Document
from cluster_cli.operations.status.changes import find_changes
from cluster_cli.runs.history.timing import duration_text
from cluster_cli.services.monitoring.last_runs import RunRow
from cluster_cli.services.monitoring.service import LAST_RUNS

RecentChanges = deque[tuple[str, Change]]  # (time, change), newest first
MAX_CHANGES, MAX_RUNS = 8, 5
TONE_STYLES = {"ok": "green", "warn": "yellow", "bad": "bold red"}
STYLES = {"worse": "red", "better": "green", "moved": "cyan"}


def watch(
    read_status: Callable[[], Document], interval: float, *, as_json: bool, console: Console | None = None
) -> None:
    """Show the status until the user presses Ctrl-C.

    With `as_json`, print JSON Lines. Otherwise, use the full screen on a terminal, and plain lines elsewhere.
    """
    screen = console or OutputConsole()
    try:
        documents = documents_with_changes(read_status, interval)
        if as_json:
            for document in documents:
                click.echo(json.dumps(document))
        elif screen.is_terminal:
            draw(documents, interval, screen)
        else:
            for document in documents:
                for line in log_lines(document):
                    click.echo(line)
    except KeyboardInterrupt:
        return


def documents_with_changes(
    read_status: Callable[[], Document], interval: float, sleep: Callable[[float], None] = time.sleep
) -> Iterator[Document]:
    """Yield status documents forever.

    In each document, `changes` lists the changes since the previous document. In the first document, it is None.
    """
    previous: Document | None = None
    while True:
        document = read_status()
        yield {**document, "changes": None if previous is None else find_changes(previous, document)}
        previous = document
        sleep(interval)


def draw(documents: Iterator[Document], interval: float, console: Console) -> None:
    """Redraw the screen for each document."""
    recent: RecentChanges = deque(maxlen=MAX_CHANGES)
    with Live(console=console, auto_refresh=False, screen=True) as live:
        for document in documents:
            recent.extendleft((time_of_day(document), change) for change in reversed(document["changes"] or ()))
            live.update(render_frame(document, recent, interval), refresh=True)


def render_frame(document: Document, recent: RecentChanges, interval: float) -> Group:
    """Return one screen: the summary, recent changes, and the tables of `status`."""
    now = time_of_day(document)
    change_lines = [
        Text.assemble(
            (f"  {change_time} ", "dim"),
            (change["what"], STYLES[change["kind"]] + (" bold" * (change_time == now))),
        )
        for change_time, change in recent
    ]
    changes_section = (
        [Text("changes", style="bold"), *change_lines] if change_lines else [Text("no changes yet", style="dim")]
    )
    footer = Text(f"refreshed every {interval:g} s; Ctrl-C to quit", style="dim")
    return Group(
        *summary(document),
        footer,
        *changes_section,
        *tables(document),
        *run_lines(LAST_RUNS.of(document)[:MAX_RUNS]),
    )


def run_lines(runs: Sequence[RunRow]) -> Iterator[Text]:
    """Yield a line for each recent run of the `cluster` command, newest first."""
    if runs:
        yield Text("last runs", style="bold")
    for row in runs:
        duration = "" if row["seconds"] is None else f" after {duration_text(row['seconds'])}"
        description = " ".join(filter(None, (row["verb"], row["about"])))
        style = TONE_STYLES[result_tone(row["result"])]
        yield Text.assemble(
            (f"  {row['started'][:16].replace('T', ' ')} ", "dim"),
            f"{description}: ",
            (f"{row['result']}{duration}", style),
            (f"  {row['who']}", "dim"),
        )


def log_lines(document: Document) -> Iterator[str]:
    """Yield lines for a log file: the state for the first document, and only the changes for later documents."""
    is_first, timestamp = document["changes"] is None, f"{document['at'][:19]}Z"
    if is_first:
        yield f"{timestamp} {document['cluster']} is {'healthy' if document['healthy'] else 'not healthy'}"
        yield from (f"{timestamp} {problem}" for problem in document["problems"])
    yield from (f"{timestamp} {change['what']}" for change in document["changes"] or ())


def time_of_day(document: Document) -> str:
    """Return the time of day (UTC) at which the status was gathered."""
    return document["at"][11:19]
