"""Run a command on a service: plan, ask for confirmation, lock the cluster, plan again, and carry the plan out."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from time import monotonic
from typing import Any

from cluster_cli.base.caller import tell
from cluster_cli.base.confirmation import confirm_name
from cluster_cli.control.commands import Operation, Target
from cluster_cli.control.live import Live
from cluster_cli.control.plan import Plan, refusal_error
from cluster_cli.control.progress import in_run
from cluster_cli.render.workspace import short_path
from cluster_cli.runs.run import record_run


@dataclass(frozen=True)
class Request:
    """The requested command.

    Attributes:
        verb: The name of the command.
        options: The keyword arguments for the command's `make_plan`.
        yes: Whether to skip the confirmation.
        dry: Whether to show the plan without carrying it out.
    """

    verb: str
    options: Mapping[str, Any]
    yes: bool = False
    dry: bool = False


@dataclass(frozen=True)
class Result:
    """The result of a command. `seconds` is its duration, or None if only the plan was shown."""

    database: str
    plan: Plan
    seconds: float | None

    def document(self, verb: str) -> dict[str, Any]:
        """Return the JSON document for scripts (docs/reference/up-json.md)."""
        plan = self.plan
        row = {"node": plan.node, "will": plan.will, "stake": plan.stake, "evidence": list(plan.evidence)}
        return {"schema_version": 1, "verb": verb, "database": self.database, **row, "seconds": self.seconds}


def run_operation(target: Target, request: Request) -> Result:
    """Execute a command, and return the result.

    Raises ClusterError. Its exit code is 1 if the command is refused (nothing was changed), and 75 if another run
    is active.
    """
    live, command = target.live, target.operation
    name, workspace = live.name, live.workspace
    plan = prepare_plan(live, command, request)
    tell(*plan.evidence)
    if request.dry:
        tell(f"would: {plan.will}")
        return Result(name, plan, None)
    if plan.stake:
        confirm_name(name, plan.stake, request.yes)
    start_time = monotonic()
    with locked_run(live, request, plan.will) as live:
        current_plan = command.make_plan(live, **request.options)
        refuse_changed_risk(plan, current_plan, yes=request.yes)
        command.carry_out(live, current_plan)
    tell(f"next: cluster {current_plan.next_command} {short_path(workspace)}")
    return Result(name, current_plan, round(monotonic() - start_time, 3))


def prepare_plan(live: Live, command: Operation[Any], request: Request) -> Plan:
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
def locked_run(live: Live, request: Request, title: str) -> Iterator[Live]:
    """Lock the cluster and record a run. Yield a copy of `live` that can report progress and apply roles."""
    arguments = {"database": live.name, **request.options}
    with (
        record_run(live.workspace, request.verb, [request.verb], arguments=arguments) as run,
        run.stage(request.verb, title),
    ):
        yield in_run(live, run, request.verb)


def refuse_changed_risk(plan: Plan, current: Plan, *, yes: bool) -> None:
    """Raise ClusterError if the risk of the current plan differs from the risk that the user confirmed.

    `plan` was shown to the user, and `current` was made after the cluster was locked. The risk of a plan is the
    warning in its `stake`. If `plan` had no risk and the user passed --yes (`yes`), a new risk is accepted. If
    `plan` already had a risk, a different risk is refused even with --yes.
    """
    if current.stake and (current.node, current.stake) != (plan.node, plan.stake) and (plan.stake or not yes):
        reason = f"the plan was: {plan.will}; now it is: {current.will}. At stake: {current.stake}"
        raise refusal_error("the state has changed since the plan was shown", reason, "run the same command again")
