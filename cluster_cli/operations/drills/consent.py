"""Refuse drills that the cluster would not survive, and ask for consent before drills on real machines."""

from collections.abc import Sequence
from datetime import datetime, timedelta
from zoneinfo import ZoneInfo

from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.lab.workspace_lab import is_down
from cluster_cli.operations.drills.catalogue import Drill
from cluster_cli.operations.status.gather import gather
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.slo import WEEK, DrillWindow

SHOWN = 3  # the most problems or drills that a message lists


def refuse(chosen: Sequence[Drill], *, force: bool) -> None:
    """Raise ClusterError (exit 2) for a drill that is impossible here, or that lacks a required --force."""
    if not chosen:
        raise ClusterError(
            "this cluster is not expected to survive any drill",
            hint="see why: cluster drill; or run one with --force",
            code=Exit.USAGE,
        )
    for drill in chosen:
        if drill.impossible:
            raise ClusterError(f"{drill.name} is not possible here", why=drill.impossible, code=Exit.USAGE)
        if drill.needs_force and not force:
            raise ClusterError(
                f"{drill.name} needs --force",
                why=drill.needs_force,
                hint="add --force to run it nevertheless",
                code=Exit.USAGE,
            )


def refuse_without_driver(topology: Topology, node: str) -> None:
    """Raise ClusterError (exit 2) for a node that cannot run the test clients of databases."""
    able = [each for database in topology.databases.values() for each in database.nodes]
    if able and node not in able:
        why = "only database nodes have the Python database driver"
        hint = f"use another node: --clients-on {able[0]}"
        raise ClusterError(f"{node} cannot run clients of databases", why=why, hint=hint, code=Exit.USAGE)


def refuse_broken(workspace: Workspace, what: str = "a drill", *, can_force: bool = True) -> None:
    """Raise ClusterError if the cluster already has a problem, because it might not survive a second failure.

    `what` names the planned action in the message, for example "a drill". `can_force` says whether the message
    offers --force.
    """
    if is_down(workspace):
        hint = f"start it: cluster up {short_path(workspace)}"
        raise ClusterError(f"the lab {workspace.topology.name} is down", hint=hint)
    problems = gather(workspace.topology, workspace.inventory)["problems"]
    if problems:
        more = f"; and {count(len(problems) - SHOWN, 'more problem')}" if len(problems) > SHOWN else ""
        raise ClusterError(
            f"the cluster is not healthy, so {what} could interrupt it",
            why="; ".join(problems[:SHOWN]) + more,
            hint=f"see: cluster status {short_path(workspace)}"
            + ("; or add --force to continue" if can_force else ""),
        )


def confirm(workspace: Workspace, chosen: Sequence[Drill], *, force: bool, yes: bool) -> None:
    """Ask the user to confirm that these faults may be injected on the machines."""
    names = [drill.name for drill in chosen]
    more = f" and {count(len(names) - SHOWN, 'more drill')}" if len(names) > SHOWN else ""
    machines = f"the machines of {workspace.topology.name}"
    ask(workspace, f"{machines} will have the faults {', '.join(names[:SHOWN])}{more}", force=force, yes=yes)


def ask(workspace: Workspace, consequence: str, *, force: bool, yes: bool) -> None:
    """Ask the user to confirm by typing the cluster's name. Raises ClusterError without the confirmation.

    No confirmation is needed in a lab, or during the maintenance window. With `force`, it is needed during the
    window too, because a forced action may interrupt clients for as long as it lasts.
    """
    topology = workspace.topology
    now = datetime.now(ZoneInfo(topology.system.timezone))
    if topology.is_lab or (not force and topology.slo.drills and is_open(topology.slo.drills, now)):
        return
    confirm_name(topology.name, consequence, yes)


def is_open(window: DrillWindow, now: datetime) -> bool:
    """Return whether a moment is in the window, which can end on the next day."""
    hour, minute = map(int, window.start.split(":"))
    for days in (0, 1):
        start = (now - timedelta(days=days)).replace(hour=hour, minute=minute, second=0, microsecond=0)
        if WEEK[start.weekday()] in window.days and start <= now < start + timedelta(seconds=window.span / SECOND):
            return True
    return False
