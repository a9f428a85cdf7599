"""Compute what `up` would change, by running the stages in check mode."""

from collections.abc import Sequence
from dataclasses import dataclass

from cluster_cli.base.errors import Exit
from cluster_cli.base.events import Detail, Event, TaskEnded
from cluster_cli.contract.holdings import Loss
from cluster_cli.operations.existing.inspection import STAGE as EXISTING
from cluster_cli.operations.existing.inspection import inspect_nodes
from cluster_cli.operations.existing.losses import refuse_destruction
from cluster_cli.operations.existing.replaced import ReplacedService
from cluster_cli.operations.removed_nodes import removed_nodes
from cluster_cli.operations.up import CONTACT, apply, contact_all
from cluster_cli.providers.interface import RUNNING
from cluster_cli.providers.loading import open_provider
from cluster_cli.render.stages import LAB, selected_stages, stages_for
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.node_state.work import plan_work
from cluster_cli.runs.outcome import Outcome, report_errors
from cluster_cli.runs.run import Run, record_run
from cluster_cli.security.certificates.cluster_certificates import refuse_bad_certificates
from cluster_cli.security.secrets.operator_secrets import refuse_missing_secrets
from cluster_cli.security.secrets.playbook_secrets import refuse_role_variables

CREATE, REMOVE = "create node", "remove node"
NOT_COMPARED = "apply all roles; their changes can be shown only when that Python is installed"


@dataclass(frozen=True)
class Change:
    """A change that `up` would make on a node.

    Attributes:
        diff: A unified diff, or "" if there is none.
        action: The effect on a service or on the node itself, for example "restart mariadb" or "create node". It
            is empty for other changes.
    """

    node: str
    stage: str
    task: str
    diff: str = ""
    action: str = ""


@dataclass(frozen=True)
class PlanRequest:
    """The request to compare the nodes with the topology.

    Attributes:
        nodes: The nodes to check. If it is empty, all are checked.
        only: The stages to check. If it is empty, all are checked.
        full: Whether to check every role, even those whose inputs have not changed since the last run.
    """

    nodes: Sequence[str] = ()
    only: Sequence[str] = ()
    full: bool = False
    detail: Detail = None


@dataclass(frozen=True)
class Plan:
    """What `up` would do.

    Attributes:
        changes: All changes that `up` would make.
        code: The exit code.
        replaced: The services in use that `up` would replace.
        losses: The data or work that `up` would drop, hide or end.
    """

    changes: tuple[Change, ...]
    code: Exit
    replaced: tuple[ReplacedService, ...] = ()
    losses: tuple[Loss, ...] = ()


def make_plan(workspace: Workspace, request: PlanRequest) -> Plan:
    """Compute the plan in a recorded run, and report the run's errors."""
    for name in request.nodes:
        workspace.host(name)
    stages = selected_stages(set(workspace.render().groups()), request.only, workspace.stages)
    names = [*([LAB] if workspace.topology.traits.creates_nodes else []), CONTACT, EXISTING]
    names += [stage.name for stage in stages]
    arguments = {"nodes": request.nodes, "only": request.only}
    with record_run(workspace, "plan", names, arguments=arguments, detail=request.detail) as run:
        outcome = Outcome()
        plan = compute_plan(run, request, outcome)
        run.code = plan.code
    report_errors(workspace, run.folder, outcome)
    return plan


def compute_plan(run: Run, request: PlanRequest, outcome: Outcome) -> Plan:
    """Compare the nodes with the topology, and add failures to `outcome`. Raises ClusterError if none answers."""
    nodes = request.nodes
    refuse_bad_certificates(run.workspace)
    refuse_missing_secrets(run.workspace)
    refuse_role_variables(run.workspace.topology, run.workspace.paths)
    changes = node_changes(run)
    absent = {change.node for change in changes}
    selected = [
        name for name in run.workspace.topology.nodes if name not in absent and (not nodes or name in nodes)
    ]
    if not selected:
        return Plan(tuple(changes), Exit.CHANGES_PENDING if changes else Exit.OK)
    reachable = contact_all(run, outcome, selected)
    inventory = run.workspace.render()
    stages = stages_for(set(inventory.groups()), tuple(request.only), run.workspace.stages)
    existing = inspect_nodes(run, reachable, [stage.name for stage in stages])
    refuse_destruction(existing.losses)
    changes += [
        Change(it.empty.nodes[0], EXISTING, f"{it}; `up` needs --start-empty") for it in existing.lost_stores
    ]
    changes += [Change(item.node, EXISTING, item.text, action=item.action) for item in existing.initial_data]
    changes += [Change(disk.use.node, EXISTING, disk.action, action=disk.action) for disk in existing.new_disks]
    changes += [Change(name, LAB, "remove the node", action=REMOVE) for name in removed_nodes(run.workspace)]
    changes += [Change(node, EXISTING, text) for node, texts in existing.preparations.items() for text in texts]
    changes += [Change(node, EXISTING, NOT_COMPARED) for node in existing.without_python]
    reachable = [node for node in reachable if node not in existing.without_python]

    def record_change(event: Event) -> None:
        if isinstance(event, TaskEnded) and event.status == "changed":
            changes.append(Change(event.node, event.stage, event.task, event.diff, event.message))

    work = plan_work(run, inventory, existing.states, full=request.full)
    outcome.converged = apply(run, work, stages, reachable, check=True, listener=record_change)
    code = Exit.CHANGES_PENDING if (changes or existing.losses) and outcome.code == Exit.OK else outcome.code
    return Plan(tuple(changes), code, existing.replaced, existing.losses)


def node_changes(run: Run) -> list[Change]:
    """Return a change that creates or starts each node that is not running, and the platform's changes."""
    if not run.workspace.topology.traits.creates_nodes:
        return []
    with run.stage(LAB, f"Check the {run.workspace.topology.traits.noun}'s nodes"):
        provider = open_provider(run.workspace)
        states, others = provider.states(compare=True), provider.other_changes()
    return [Change(run.workspace.topology.name, LAB, text) for text in others] + [
        Change(name, LAB, "start the node", action="start node")
        if name in states
        else Change(name, LAB, "create the node", action=CREATE)
        for name in run.workspace.topology.nodes
        if states.get(name) != RUNNING
    ]
