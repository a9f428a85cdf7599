"""Show how long the stages and the slowest tasks of a run took."""

from collections.abc import Sequence

from rich.padding import Padding
from rich.table import Table
from rich.text import Text

from cluster_cli.base.events import TimingRow


def timing_table(rows: Sequence[TimingRow]) -> Table:
    """Return the timing table, without the stages that were skipped."""
    table = Table(box=None, pad_edge=False, show_edge=False, header_style="bold")
    table.add_column("where the time went", overflow="fold")
    table.add_column("seconds", justify="right")
    table.add_column("share", justify="right")
    for row in rows:
        figures = f"{row.seconds:.1f}", f"{row.share:.0%}"
        if row.kind == "task":
            table.add_row(Padding.indent(Text(_task_name(row)), 2), *figures, style="dim")
        elif row.seconds:
            table.add_row(Text(row.name), *figures)
    return table


def _task_name(row: TimingRow) -> str:
    """Return the name of a task with its stage. Omit the stage if the task's role has the same name."""
    return row.name if row.name.startswith(f"{row.stage} :") else f"{row.stage}  {row.name}"
