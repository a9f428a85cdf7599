"""Refuse drills that the cluster would not survive, and ask for consent before drills on real machines."""

from collections.abc import Sequence
from datetime import datetime, timedelta
from zoneinfo import ZoneInfo

from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.drills.catalogue import Drill, all_clients
from cluster_cli.operations.status.gather import gather, pending_note
from cluster_cli.providers.lifecycle import is_down
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.slo import WEEK, DrillWindow

MAX_SHOWN = 3  # a message lists at most this many problems or drills


def refuse_unrunnable(selected: Sequence[Drill], *, force: bool) -> None:
    """Raise ClusterError (exit 2) if no drill is selected, or if a selected drill cannot run.

    A drill cannot run if it is impossible in this cluster, or if it needs --force and `force` is false.
    """
    if not selected:
        raise ClusterError(
            "this cluster is not expected to survive any drill",
            hint="see the reasons with `cluster drill`, or run a drill with --force",
            code=Exit.USAGE,
        )
    for drill in selected:
        if drill.impossible:
            raise ClusterError(f"{drill.name} is not possible here", why=drill.impossible, code=Exit.USAGE)
        if drill.needs_force and not force:
            raise ClusterError(
                f"{drill.name} needs --force",
                why=drill.needs_force,
                hint="add --force to run it anyway",
                code=Exit.USAGE,
            )


def refuse_unfit_client_node(topology: Topology, node: str) -> None:
    """Raise ClusterError (exit 2) if a node lacks a driver that a test client needs, or would measure nothing."""
    for client in all_clients(topology):
        if node in client.bypassed_on:
            reason = "it has that address itself, so it would answer its own requests during any fault"
            hint = "use a node that is not behind the load balancer, or leave out --clients-on"
            raise ClusterError(f"{node} cannot measure {client.name}", why=reason, hint=hint, code=Exit.USAGE)
        if client.driver_nodes and node not in client.driver_nodes:
            kind = client.name.split()[0]
            reason = f"only {kind} nodes have the Python {kind} driver"
            hint = f"use another node: --clients-on {client.driver_nodes[0]}"
            raise ClusterError(f"{node} cannot run {kind} clients", why=reason, hint=hint, code=Exit.USAGE)


def refuse_unhealthy(workspace: Workspace, action: str = "a drill", *, can_force: bool = True) -> None:
    """Raise ClusterError if the cluster already has a problem, because a second failure could cause an outage.

    `action` names the planned action in the message, for example "a drill". `can_force` says whether the message
    offers --force.
    """
    if is_down(workspace):
        hint = f"start it: cluster up {short_path(workspace)}"
        raise ClusterError(f"the {workspace.topology.traits.noun} {workspace.topology.name} is down", hint=hint)
    document = gather(workspace.topology, workspace.inventory)
    problems = [text for text in (*document["problems"], pending_note(document)) if text]
    if problems:
        suffix = f"; and {count(len(problems) - MAX_SHOWN, 'more problem')}" if len(problems) > MAX_SHOWN else ""
        raise ClusterError(
            f"the cluster is not healthy, so {action} could interrupt it",
            why="; ".join(problems[:MAX_SHOWN]) + suffix,
            hint=f"see: cluster status {short_path(workspace)}"
            + ("; or add --force to continue" if can_force else ""),
        )


def confirm_drills(
    workspace: Workspace, selected: Sequence[Drill], seconds: int, *, force: bool, yes: bool
) -> None:
    """Ask the user to confirm that these faults may be injected on the machines."""
    names = [drill.name for drill in selected]
    suffix = f" and {count(len(names) - MAX_SHOWN, 'more drill')}" if len(names) > MAX_SHOWN else ""
    machines = f"the machines of {workspace.topology.name}"
    confirm_action(
        workspace,
        f"{machines} will get these faults, each for up to {seconds} s: {', '.join(names[:MAX_SHOWN])}{suffix}",
        force=force,
        yes=yes,
    )


def confirm_action(workspace: Workspace, consequence: str, *, force: bool, yes: bool) -> None:
    """Ask the user to confirm by typing the cluster's name. Raises ClusterError if the user does not confirm.

    In a lab, the user is never asked. On real machines, the user is asked in two cases: outside the maintenance
    window, and whenever `force` is true. A forced action can interrupt clients for as long as the action lasts.
    """
    topology = workspace.topology
    now = datetime.now(ZoneInfo(topology.system.timezone or "Etc/UTC"))
    if topology.traits.disposable or (
        not force and topology.slo.drills and is_in_window(topology.slo.drills, now)
    ):
        return
    confirm_name(topology.name, consequence, yes)


def is_in_window(window: DrillWindow, now: datetime) -> bool:
    """Return whether `now` is within the maintenance window. A window can extend into the next day."""
    hour, minute = map(int, window.start.split(":"))
    for days in (0, 1):
        start = (now - timedelta(days=days)).replace(hour=hour, minute=minute, second=0, microsecond=0)
        if WEEK[start.weekday()] in window.days and start <= now < start + timedelta(seconds=window.span / SECOND):
            return True
    return False
