"""Print the output of `cluster plan`: a summary grouped by effect, followed by the changes with their diffs."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace

import click
from rich.console import Group
from rich.text import Text

from cluster_cli.base.counts import count
from cluster_cli.base.events import Detail
from cluster_cli.commands.show.columns import Cell, Columns
from cluster_cli.commands.show.console import OutputConsole, show
from cluster_cli.commands.show.progress.text import abbreviate_names
from cluster_cli.operations.plan import CREATE, REMOVE, Change
from cluster_cli.operations.plan_diffs import abridge, split

MAX_NODES_SHOWN = 5
INCOMPLETE = "the plan is incomplete, because not everything could be checked"
COLOURS = {"+": "green", "-": "red"}
# The summary lists the effects on nodes and services in this order, with the most important effect first.
PLACE = re.compile(r"(\S+) \( (.+) \).*")  # an action can name its own nodes: "move web ( n1 -> n2 )"
STYLES = {
    "remove": "bold red",
    "erase": "bold red",
    "format": "yellow",
    "create": "green",
    "start": "green",
    "stop": "red",
    "restart": "yellow",
    "reload": "yellow",
}


def show_plan(
    changes: Sequence[Change], cluster: str, *, diff: bool, detail: Detail = None, complete: bool = True
) -> None:
    """Print a summary of the plan, followed by the changes with their diffs.

    Args:
        diff: Whether to print every change on every node, with its whole diff.
        detail: "quiet" prints only the summary; "verbose" implies `diff`.
        complete: Whether all nodes could be checked to the end.
    """
    console = OutputConsole()
    if changes or complete:
        console.print(summary(changes))
    if detail == "verbose" or (diff and detail != "quiet"):
        show(*change_lines(changes))
    elif detail != "quiet" and not show_abridged(changes, console):
        click.echo(f"to see the whole diff of each change: cluster plan {cluster} --diff", err=True)
    if not complete:
        console.print(Text(INCOMPLETE, style="bold red"))
    elif changes and detail != "quiet":
        click.echo(f"next: cluster up {cluster}", err=True)


def show_abridged(changes: Sequence[Change], console: OutputConsole) -> bool:
    """Print what the summary lacks, unless it needs over half of a terminal. Return whether that was all."""
    abridged = abridge(changes)
    lines = list(shared_change_lines([change for change in abridged if change.diff or change.action]))
    if console.is_terminal and len(lines) >= console.height // 2:
        return False
    show(*lines)
    return abridged == list(changes)


def summary(changes: Sequence[Change]) -> Group:
    """Return the number of changes, then one line for each effect, with the affected nodes."""
    if not changes:
        return Group(Text("nothing would change"))
    return Group(Text(format_change_count(changes), style="bold"), Columns(list(effect_rows(changes))), Text())


def format_change_count(changes: Sequence[Change]) -> str:
    """Return the number of changes as text. New and removed nodes are counted as nodes, not as changes."""
    nodes_by_action = {
        action: [change.node for change in changes if change.action == action] for action in (CREATE, REMOVE)
    }
    changed = [change.node for change in changes if change.action not in nodes_by_action]
    parts = [f"{count(len(changed), 'change')} on {count(len(set(changed)), 'node')}"] if changed else []
    pronoun = "its" if len(nodes_by_action[CREATE]) == 1 else "their"
    parts += (
        [f"{count(len(nodes_by_action[CREATE]), 'new node')} with all {pronoun} services"]
        if nodes_by_action[CREATE]
        else []
    )
    parts += [f"{count(len(nodes_by_action[REMOVE]), 'node')} to remove"] if nodes_by_action[REMOVE] else []
    return ", and ".join(parts)


def effect_rows(changes: Sequence[Change]) -> Iterator[tuple[Cell, ...]]:
    """Yield a row for each effect, such as a restart, with the nodes and the affected service or task."""
    nodes: dict[tuple[str, str], list[str]] = {}
    for change in changes:
        for action in change.action.split("; "):
            verb, _, subject = action.partition(" ")
            place = PLACE.fullmatch(subject)
            key = (verb, place[1] if place else subject) if verb else ("change", f"{change.stage}: {change.task}")
            nodes.setdefault(key, []).append(place[2] if place else change.node)
    for (verb, subject), names in sorted(nodes.items(), key=lambda row: effect_rank(row[0][0])):
        node_names = abbreviate_names(tuple(sorted(set(names))), MAX_NODES_SHOWN)
        yield Text(f"  {verb}", style=STYLES.get(verb, "")), node_names, subject


def effect_rank(verb: str) -> int:
    """Return the position of an effect in the summary."""
    return list(STYLES).index(verb) if verb in STYLES else len(STYLES)


def change_lines(changes: Sequence[Change]) -> Iterator[Text]:
    """Yield every change with its diff, node by node."""
    for node in dict.fromkeys(change.node for change in changes):
        yield from section_lines(node, [change for change in changes if change.node == node])


def shared_change_lines(changes: Sequence[Change]) -> Iterator[Text]:
    """Yield the diff of each file once, below its task and the names of all nodes on which it is the same."""
    nodes: dict[tuple[Change, str], set[str]] = {}
    for change in changes:
        for part in split(change.diff) or [""]:
            nodes.setdefault((replace(change, node="", diff=""), part), set()).add(change.node)
    sections: dict[str, dict[Change, list[str]]] = {}
    for (task, part), names in nodes.items():
        sections.setdefault(", ".join(sorted(names)), {}).setdefault(task, []).append(part)
    for heading, tasks in sections.items():
        yield from section_lines(heading, [replace(task, diff="\n".join(parts)) for task, parts in tasks.items()])


def section_lines(heading: str, changes: Sequence[Change]) -> Iterator[Text]:
    """Yield a heading, then each change with its diff."""
    yield Text(heading, style="bold")
    for change in changes:
        is_single = bool(change.action) and "; " not in change.action  # the diff lists several actions
        yield Text(f"  {change.stage}: {change.task}" + f" ({change.action})" * is_single)
        yield from (Text(f"      {line}", style=COLOURS.get(line[:1], "")) for line in change.diff.splitlines())
