"""Run a database command: plan, ask for confirmation, lock the cluster, plan again, and carry the plan out."""

import importlib
import json
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from time import monotonic
from typing import Any, cast

import click

from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Step
from cluster_cli.control.database import cache
from cluster_cli.control.database.live import LiveDatabase, LiveShare, ProgressReporter, RoleApplier
from cluster_cli.control.database.mode import Operation
from cluster_cli.control.database.plan import Plan, refusal_error
from cluster_cli.render.stages import stages_for
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs.outcome import Outcome, collect_errors
from cluster_cli.runs.run import Run, record_run
from cluster_cli.runs.runner import converge
from cluster_cli.topology.problems import did_you_mean
from cluster_cli.topology.site_pairs import share_pair_of


@dataclass(frozen=True)
class Request:
    """The requested command.

    Attributes:
        verb: The name of the command, which is also the name of its module.
        database: The name of the database, or None if the user gave none.
        options: The keyword arguments for the command's `make_plan`.
        yes: Whether to skip the confirmation.
        dry: Whether to show the plan without carrying it out.
        plain: Whether to show the progress as plain lines.
    """

    verb: str
    database: str | None
    options: Mapping[str, Any]
    yes: bool = False
    dry: bool = False
    plain: bool = False


@dataclass(frozen=True)
class Result:
    """The result of a command. `seconds` is its duration, or None if only the plan was shown."""

    database: str
    plan: Plan
    seconds: float | None

    def as_json(self, verb: str) -> str:
        """Return the result as JSON for scripts (docs/reference/up-json.md)."""
        plan = self.plan
        row = {"node": plan.node, "will": plan.will, "stake": plan.stake, "evidence": list(plan.evidence)}
        return json.dumps(
            {"schema_version": 1, "verb": verb, "database": self.database, **row, "seconds": self.seconds},
            indent=1,
        )


def run_operation(cluster: Path, request: Request, module: Operation | None = None) -> Result:
    """Execute a command on a database, and return the result.

    If the command is not implemented in this package, `module` must be the module that implements it.

    Raises ClusterError. Its exit code is 2 if the database is unknown, 1 if the command is refused (nothing was
    changed), and 75 if another run is active.
    """
    workspace = Workspace.open(cluster)
    live, command = resolve_target(workspace, request, module)
    name = live.name
    plan = prepare_plan(live, command, request)
    for line in plan.evidence:
        click.echo(line, err=True)
    if request.dry:
        click.echo(f"would: {plan.will}", err=True)
        return Result(name, plan, None)
    if plan.stake:
        confirm_name(name, plan.stake, request.yes)
    start_time = monotonic()
    with locked_run(live, request, plan.will) as live:
        current_plan = command.make_plan(live, **request.options)
        refuse_changed_risk(plan, current_plan, yes=request.yes)
        command.carry_out(live, current_plan)
    click.echo(f"next: cluster {current_plan.next_command} {short_path(workspace)}", err=True)
    return Result(name, current_plan, round(monotonic() - start_time, 3))


def prepare_plan(live: LiveDatabase, command: Operation, request: Request) -> Plan:
    """Return the plan. If it needs a preparation step, run that step and plan again.

    A dry run only describes the preparation step.
    """
    plan = command.make_plan(live, **request.options)
    if plan.preparation is None:
        return plan
    if request.dry:
        return replace(plan, will=f"{plan.preparation.description}; the next step depends on the result", stake="")
    with locked_run(live, request, plan.preparation.description) as locked_live:
        plan.preparation.run(locked_live)
    return command.make_plan(live, **request.options)


@contextmanager
def locked_run(live: LiveDatabase, request: Request, title: str) -> Iterator[LiveDatabase]:
    """Lock the cluster and record a run. Yield a copy of `live` that can report progress and apply roles."""
    arguments = {"database": live.name, **request.options}
    with (
        record_run(live.workspace, request.verb, [request.verb], arguments=arguments, plain=request.plain) as run,
        run.stage(request.verb, title),
    ):
        yield replace(live, report=progress_reporter(run, request.verb), apply=role_applier(run))


def refuse_changed_risk(plan: Plan, current: Plan, *, yes: bool) -> None:
    """Raise ClusterError if the risk of the current plan differs from the risk that the user confirmed.

    `plan` was shown to the user, and `current` was made after the cluster was locked. The risk of a plan is the
    warning in its `stake`. If `plan` had no risk and the user passed --yes (`yes`), a new risk is accepted. If
    `plan` already had a risk, a different risk is refused even with --yes.
    """
    if current.stake and (current.node, current.stake) != (plan.node, plan.stake) and (plan.stake or not yes):
        reason = f"the plan was: {plan.will}; now it is: {current.will}. At stake: {current.stake}"
        raise refusal_error("the state has changed since the plan was shown", reason, "run the same command again")


def resolve_target(
    workspace: Workspace, request: Request, module: Operation | None = None
) -> tuple[Any, Operation]:
    """Return the database, cache or share that a command acts on, and the module that implements the command."""
    if request.verb == "switchover" and (
        live_cache := cache.select_cache(workspace, request.database, request.options["to"])
    ):
        return live_cache, cast("Operation", cache)
    if module and (name := request.database) and share_pair_of(workspace.topology, name):
        return LiveShare(name, workspace.topology.shares[name], workspace), module
    if module and (name := request.database) and name not in workspace.topology.databases:
        return cache.LiveCache(name, workspace.topology.caches[name], workspace), module
    name = database_name(workspace, request)
    return LiveDatabase(name, workspace.topology.databases[name], workspace), module or operation_module(
        request.verb
    )


def progress_reporter(run: Run, verb: str) -> ProgressReporter:
    """Return a function that reports progress as steps of the run."""
    return lambda node, text: run.emit(Step(verb, text, node, keep=not node))


def role_applier(run: Run) -> RoleApplier:
    """Return a function that applies the Ansible roles of the stage `database` to nodes, as part of the run."""

    def apply(nodes: Sequence[str], variables: Mapping[str, Any]) -> None:
        inventory = run.workspace.render().with_vars(variables)
        stages = stages_for(set(inventory.groups()), ("database",))
        result = converge(inventory, stages, run.folder.path, run.emit, limit=nodes, redact=run.redact)
        if result.interrupted:
            raise KeyboardInterrupt
        if result.failed or result.unreachable:
            raise collect_errors(Outcome(converged=result), run.folder, short_path(run.workspace))[0]

    return apply


def database_name(workspace: Workspace, request: Request) -> str:
    """Return the database that the user named.

    If the user named a node but no database, return the database on that node. If the user named neither, the
    topology must have exactly one database, which is returned.
    """
    databases = workspace.topology.databases
    if request.database in databases:
        return str(request.database)
    if request.database:
        hint = did_you_mean(request.database, databases) or "see: cluster status"
        raise ClusterError(f'there is no database "{request.database}"', hint=hint, code=Exit.USAGE)
    node = request.options.get("node")
    names = [
        name for name, database in databases.items() if not node or node in (*database.nodes, *database.standby)
    ]
    if len(names) == 1:
        return names[0]
    reason = (
        f"there are several: {', '.join(names)}"
        if names
        else "the topology has no database" + (f" on {node}" if node else "")
    )
    raise ClusterError(
        "no database is specified", why=reason, hint="name a database in the command", code=Exit.USAGE
    )


def operation_module(command: str) -> Operation:
    """Return the module that carries out a command."""
    module: Operation = importlib.import_module(f"cluster_cli.control.database.{command}")
    return module
