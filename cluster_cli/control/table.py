"""List the services that have commands, and find what a command acts on."""

from typing import Any

from cluster_cli.control.caches.control import CACHES
from cluster_cli.control.commands import Control, SiteVerb, Target, Verb
from cluster_cli.control.database.control import DATABASE
from cluster_cli.control.pacemaker.control import DRBD, PACEMAKER
from cluster_cli.control.selection import select_instance, select_sites
from cluster_cli.control.shares.control import SHARES
from cluster_cli.render.workspace import Workspace

# If a command names no instance, the first service that has one is meant. Sites change in this order, too.
CONTROLS: tuple[Control[Any, Any], ...] = (DATABASE, SHARES, CACHES, PACEMAKER, DRBD)


def find_target(
    workspace: Workspace, verb: Verb, name: str | None, node: str | None = None, to: str | None = None
) -> Target:
    """Return what a command acts on. Raises ClusterError (exit 2) if the user's arguments do not select it.

    `node` must belong to the instance. A new primary `to` that belongs to none is left to the command to refuse.
    """
    controls = {control.kind: control for control in CONTROLS if verb in control.commands}
    instances = [live for control in controls.values() for live in control.instances(workspace)]
    if to and any(live.is_on(to) for live in instances):
        node = to
    live = select_instance(instances, next(iter(controls)), name, node)
    return Target(live, controls[live.kind].commands[verb])


def find_site_targets(workspace: Workspace, verb: SiteVerb, name: str) -> list[Target]:
    """Return everything that a command acts on at the site `name`. Raises ClusterError (exit 2) if nothing."""
    controls = {control.kind: control for control in CONTROLS if verb in control.site_commands}
    sites = select_sites([site for control in controls.values() for site in control.sites(workspace)], name)
    return [Target(site.live, controls[site.live.kind].site_commands[verb]) for site in sites]
