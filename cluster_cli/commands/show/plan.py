"""Print the output of `cluster plan`: a summary grouped by effect, followed by each change with its diff."""

from collections.abc import Iterator, Sequence

import click
from rich.console import Group
from rich.text import Text

from cluster_cli.base.counts import count
from cluster_cli.commands.show.columns import Cell, Columns
from cluster_cli.commands.show.console import OutputConsole, show
from cluster_cli.operations.plan import CREATE, REMOVE, Change
from cluster_cli.runs.progress import Detail
from cluster_cli.runs.progress.text import abbreviate_names

MAX_NODES_SHOWN = 5
COLOURS = {"+": "green", "-": "red"}
# The summary lists the effects on nodes and services in this order, with the most important effect first.
STYLES = {
    "remove": "bold red",
    "create": "green",
    "start": "green",
    "stop": "red",
    "restart": "yellow",
    "reload": "yellow",
}


def show_plan(changes: Sequence[Change], cluster: str, *, diff: bool, detail: Detail = None) -> None:
    """Print a summary of the plan, followed by each change with its diff.

    On a terminal, the changes are printed only if they fit in half of the screen, or if the user asked for them.

    Args:
        detail: "quiet" prints only the summary; "verbose" always prints the changes.
    """
    console = OutputConsole()
    console.print(summary(changes))
    if detail == "quiet":
        return
    lines = list(change_lines(changes))
    if (
        diff or detail == "verbose" or not console.is_terminal or len(lines) < console.height // 2
    ):  # the changes get half of the screen, because the summary needs the other half
        show(*lines)
    else:
        click.echo(f"to see the diff of each change: cluster plan {cluster} --diff", err=True)
    if changes:
        click.echo(f"next: cluster up {cluster}", err=True)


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
        verb, _, subject = change.action.partition(" ")
        key = (verb, subject) if verb else ("change", f"{change.stage}: {change.task}")
        nodes.setdefault(key, []).append(change.node)
    for (verb, subject), names in sorted(nodes.items(), key=lambda row: effect_rank(row[0][0])):
        node_names = abbreviate_names(tuple(sorted(set(names))), MAX_NODES_SHOWN)
        yield Text(f"  {verb}", style=STYLES.get(verb, "")), node_names, subject


def effect_rank(verb: str) -> int:
    """Return the position of an effect in the summary."""
    return list(STYLES).index(verb) if verb in STYLES else len(STYLES)


def change_lines(changes: Sequence[Change]) -> Iterator[Text]:
    """Yield every change with its diff, node by node."""
    for node in dict.fromkeys(change.node for change in changes):
        yield Text(node, style="bold")
        for change in (row for row in changes if row.node == node):
            yield Text(f"  {change.stage}: {change.task}" + f" ({change.action})" * bool(change.action))
            yield from (
                Text(f"      {line}", style=COLOURS.get(line[:1], "")) for line in change.diff.splitlines()
            )
