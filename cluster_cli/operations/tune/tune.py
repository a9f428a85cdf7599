"""Run `cluster tune`: report the findings, or try them one after the other."""

import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from cluster_cli.base.caller import ask_consent, tell
from cluster_cli.base.durations import short_duration
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.locks import exclusively
from cluster_cli.operations.rolling.changes import Options
from cluster_cli.operations.tune.measurements import Measurements, measure
from cluster_cli.operations.tune.memory import Memory
from cluster_cli.operations.tune.proposal import Proposal
from cluster_cli.operations.tune.survey import (
    MIN_SAMPLES,
    Survey,
    slowest_routes,
    slowest_statements,
    survey,
    usable_seconds,
)
from cluster_cli.operations.tune.trial import Trial
from cluster_cli.operations.tune.verdict import Verdict
from cluster_cli.operations.upgrade.unapplied import applied_at
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.identity import confirm_secrets
from cluster_cli.runs.run import record_command

SCHEMA_VERSION = 1


@dataclass(frozen=True, kw_only=True)
class TuneRequest:
    """The options of `cluster tune`. `over` and `watch` are seconds."""

    cluster: Path
    over: int
    watch: int
    kinds: Sequence[str] = ()
    applying: bool = False
    force: bool = False
    yes: bool = False
    debug: bool = False


def tune(request: TuneRequest) -> dict[str, Any]:
    """Return the JSON document of `cluster tune` (docs/how-to/tune.md)."""
    workspace = Workspace.open(request.cluster)
    if not request.applying:
        found = look(request, request.over)
        return document(workspace, found, Memory.load(workspace.paths.state), [])
    with exclusively(workspace.paths.state / "tuning.lock", "another `cluster tune --apply` is running"):
        trial = Trial(
            Options(cluster=request.cluster, debug=request.debug),
            Memory.load(workspace.paths.state),
            request.watch,
        )
        if trial.memory.trying:
            trial.take_back("the run that tried it did not finish")
        refuse_unready(trial.workspace, request)
        found, tried = try_all(trial, request)
        return document(workspace, found, trial.memory, tried)


def look(request: TuneRequest, seconds: int, measured: Measurements | None = None) -> Survey:
    """Return the findings for the last `seconds`."""
    workspace = Workspace.open(request.cluster)
    measured = measured or measure(workspace, usable_seconds(workspace, seconds))
    return survey(workspace, measured, seconds, request.kinds)


def refuse_unready(workspace: Workspace, request: TuneRequest) -> None:
    """Raise ClusterError if a trial could not be judged, or would also apply the user's own edits."""
    confirm_secrets(workspace)
    settings = workspace.topology.monitoring
    if settings and request.watch < (needed := (MIN_SAMPLES + 1) * settings.interval_seconds):
        why = f"metrics are collected every {settings.interval_seconds} s"
        raise ClusterError("--watch is too short", why=why, hint=f"use --watch {needed}s or more", code=Exit.USAGE)
    if not applied_at(workspace):
        raise ClusterError(
            "this control machine has not applied the present topology file",
            why="tuning would apply your edits with its own, and could not tell their effects apart",
            hint=f"run first: cluster up {short_path(workspace)}",
            code=Exit.USAGE,
        )


def try_all(trial: Trial, request: TuneRequest) -> tuple[Survey, list[dict[str, Any]]]:
    """Try each proposal once. After each, the rules look again, because one change can settle others."""
    found, tried, seen = look(request, request.over), [], set()

    def candidates() -> Iterator[Proposal]:
        for proposal in found.proposals:
            # A run adds or removes at most one server of a site.
            is_paused = trial.memory.pause_reason(proposal) and not request.force
            if (proposal.kind, proposal.subject) not in seen and not proposal.by_hand and not is_paused:
                yield proposal

    before = None
    while proposal := next(candidates(), None):
        seen.add((proposal.kind, proposal.subject))
        if not consents(proposal, request.yes):
            continue
        workspace = trial.workspace
        # A database without a free connection also refuses the health checks, so it never looks healthy.
        explains_problems = proposal.kind == "connections" and proposal.symptom and not found.measured.missing
        if not (request.force or explains_problems) and (problems := trial.problems()):
            raise ClusterError(
                "the cluster is not healthy, so a change could interrupt it",
                why=next(iter(problems.values())),
                hint=f"see: cluster status {short_path(workspace)}; or add --force to continue",
            )
        before = before or measure(workspace, usable_seconds(workspace, request.watch))
        with record_command(workspace, "tune", {"change": f"{proposal.subject}: {proposal.change}"}, locked=False):
            verdict, before = trial.run(proposal, before)
        tried.append(trial_document(proposal, verdict))
        tell(f"{'kept' if verdict.keeps else 'taken back'}: {proposal.subject}: {proposal.change}")
        if not verdict.keeps:
            if not next(candidates(), None):
                break
            tell(f"measuring for {short_duration(request.watch)} without that change")
            time.sleep(request.watch)
            before = measure(trial.workspace, request.watch)
        found = look(request, request.watch, before)
    return found, tried


def consents(proposal: Proposal, yes: bool) -> bool:
    """Show a proposal, and return whether it may be tried. Raises ClusterError if nobody can be asked."""
    tell(
        f"{proposal.subject}: {proposal.change}",
        f"  because {proposal.evidence}",
        f"  expected: {proposal.effect}",
    )
    answer = yes or ask_consent("Try this change?")
    if answer is None:
        why = "there is no terminal to ask for confirmation"
        raise ClusterError("the change was not made", why=why, hint="add --yes to continue", code=Exit.USAGE)
    return answer


def trial_document(proposal: Proposal, verdict: Verdict) -> dict[str, Any]:
    """Return a trial for the JSON output."""
    figures = [{"name": name, "before": before, "after": after} for name, before, after in verdict.figures]
    return proposal.document() | {
        "result": verdict.result,
        "reason": verdict.reason,
        "kept": verdict.keeps,
        "figures": figures,
    }


def document(workspace: Workspace, found: Survey, memory: Memory, tried: list[dict[str, Any]]) -> dict[str, Any]:
    """Return the result."""
    proposals = (replace(item, by_hand=item.by_hand or memory.pause_reason(item)) for item in found.proposals)
    return {
        "schema_version": SCHEMA_VERSION,
        "cluster": workspace.topology.name,
        "seconds": found.measured.seconds,
        "unfinished": memory.trying.get("change"),
        "tried": tried,
        "proposals": [item.document() for item in proposals],
        "notes": [{"text": note.text, "lacks_data": note.lacks_data} for note in found.notes],
        "routes": slowest_routes(found.measured),
        "statements": slowest_statements(found.measured),
    }
