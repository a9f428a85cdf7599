"""Let a command report progress and apply roles as part of a run."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any, cast

from cluster_cli.base.events import Step
from cluster_cli.control.live import Live, ProgressReporter, RoleApplier
from cluster_cli.render.stages import stages_for
from cluster_cli.render.workspace import short_path
from cluster_cli.runs.outcome import Outcome, collect_errors
from cluster_cli.runs.run import Run
from cluster_cli.runs.runner import converge


def in_run[L: Live](live: L, run: Run, stage: str) -> L:
    """Return a copy of `live` that reports progress and applies roles in this stage of a run."""
    fields = {"report": progress_reporter(run, stage), "apply": role_applier(run, live.stage)}
    return cast("L", replace(cast("Any", live), **fields))


def progress_reporter(run: Run, verb: str) -> ProgressReporter:
    """Return a function that reports progress as steps of the run."""
    return lambda node, text: run.emit(Step(verb, text, node, keep=not node))


def role_applier(run: Run, stage: str) -> RoleApplier:
    """Return a function that applies the Ansible roles of a stage to nodes, as part of the run."""

    def apply(nodes: Sequence[str], variables: Mapping[str, Any]) -> None:
        inventory = run.workspace.render().with_vars(variables)
        stages = stages_for(set(inventory.groups()), (stage,))
        result = converge(inventory, stages, run.folder.path, run.emit, limit=nodes, redact=run.redact)
        if result.interrupted:
            raise KeyboardInterrupt
        if result.failed or result.unreachable:
            raise collect_errors(Outcome(converged=result), run.folder, short_path(run.workspace))[0]

    return apply
