"""Find out whether the topology file has changes that no `cluster up` has applied."""

from datetime import datetime

from cluster_cli.base.errors import Exit
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.history import past_runs


def has_unapplied_changes(workspace: Workspace) -> bool:
    """Return whether the topology file changed after the last complete, successful `cluster up`.

    Return False if there has been no such run.
    """
    state = workspace.paths.state
    ended = past_runs.records_by_run(state, "ended")
    applied = [
        row["topology_sha256"]
        for run, row in past_runs.records_by_run(state, "started").items()
        if row["verb"] == "up" and ended.get(run, {}).get("code") == 0 and is_full_run(row.get("args", {}))
    ]
    return bool(applied) and applied[-1] != workspace.sha256


def applied_at(workspace: Workspace) -> float | None:
    """Return the Unix time since which the nodes have the present topology file; None if that is unknown."""
    state, digest, since = workspace.paths.state, workspace.sha256, None
    ended = past_runs.records_by_run(state, "ended")
    for run, row in past_runs.records_by_run(state, "started").items():
        has_applied = ended.get(run, {}).get("code") in (Exit.OK, Exit.VERIFY_FAILED)
        if row["verb"] == "up" and row["topology_sha256"] != digest:
            since = None
        elif row["verb"] == "up" and has_applied and is_full_run(row.get("args", {})) and not since:
            since = datetime.fromisoformat(ended[run]["at"]).timestamp()
    return since


def is_full_run(arguments: object) -> bool:
    """Return whether a run with these arguments covered all stages and all nodes."""
    return isinstance(arguments, dict) and not arguments.get("nodes") and not arguments.get("only")
