"""Show the result of `cluster doctor`."""

from collections.abc import Sequence

from rich.text import Text

from cluster_cli.commands.show.columns import Columns
from cluster_cli.providers.interface import Check

STATUS_LABELS = {"ok": ("ok", "green"), "warn": ("warn", "yellow"), "fail": ("fail", "red")}


def doctor_table(checks: Sequence[Check]) -> Columns:
    """Return a table of the checks that `cluster doctor` ran, with a hint for each check that is not ok."""
    rows = []
    for check in checks:
        label, style = STATUS_LABELS[check.status]
        next_step = f"; next: {check.hint}" if check.status != "ok" and check.hint else ""
        rows.append((Text(label, style=style), check.name, f"{check.detail}{next_step}"))
    return Columns(rows)
