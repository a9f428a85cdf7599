"""Report the steps that a command performs on each node, with their times."""

import time
from dataclasses import dataclass, field
from typing import Any

from cluster_cli.base.caller import emit, tell
from cluster_cli.base.events import NodeStep, NodeWait
from cluster_cli.operations.upgrade.unapplied import has_unapplied_changes
from cluster_cli.render.workspace import Workspace


@dataclass
class Timeline:
    """The steps of a command, with their times.

    Attributes:
        started_at: The value of time.monotonic() when the command began.
        rows: One row for each step, with the keys `seconds` (since the start), `node` and `text`. The rows are
            part of the JSON output.
    """

    started_at: float = field(default_factory=time.monotonic)
    rows: list[dict[str, Any]] = field(default_factory=list)

    def log(self, node: str, text: str) -> None:
        """Add a row, and report it."""
        seconds = round(time.monotonic() - self.started_at, 1)
        self.rows.append({"seconds": seconds, "node": node, "text": text})
        emit(NodeStep(seconds, node, text))


def report_wait(node: str, text: str) -> None:
    """Report the progress of a long step that is not part of a run."""
    emit(NodeWait(node, text))


def warn_unapplied_changes(workspace: Workspace) -> None:
    """If the topology has unapplied changes, warn that this command will apply them, too."""
    if has_unapplied_changes(workspace):
        name = workspace.paths.topology.name
        tell(f"{name} has changed since the last complete `cluster up`; this command will also apply the changes")
