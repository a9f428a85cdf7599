"""Destroy the nodes that the provider created, or uninstall a cluster from existing machines."""

import json
from collections.abc import Sequence

from cluster_cli.base.caller import emit
from cluster_cli.base.errors import Exit
from cluster_cli.base.events import Detail, Event, TaskEnded, Uninstalled, fan_out
from cluster_cli.contract.host import Host
from cluster_cli.control.hooks import hooks_in
from cluster_cli.nodes import contact, ssh
from cluster_cli.nodes.lock.nodes import refuse_busy
from cluster_cli.operations.additional_python import prepare_removal
from cluster_cli.operations.up import CONTACT, contact_all
from cluster_cli.providers.interface import Notify
from cluster_cli.providers.loading import open_provider
from cluster_cli.render.stages import REMOVE_STAGE, RETIRE_STAGE
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.outcome import Outcome, report_errors
from cluster_cli.runs.run import Run, record_command, record_run
from cluster_cli.runs.runner import converge


def deregister(workspace: Workspace) -> None:
    """Undo what the services have registered outside the nodes."""
    for undo in hooks_in(workspace, "before_down").values():
        undo(workspace)


def destroy_nodes(workspace: Workspace, notify: Notify) -> list[str]:
    """Delete the nodes, and all else that the provider created. Return their names."""
    provider = open_provider(workspace)
    with record_command(workspace, "down", {}, uses_secrets=not workspace.topology.traits.disposable):
        refuse_busy(workspace)
        deregister(workspace)
        ssh.close_all(workspace.inventory.hosts)
        removed = provider.destroy(notify)
        workspace.paths.known_hosts.unlink(missing_ok=True)
    return removed


def uninstall(
    workspace: Workspace, nodes: Sequence[str] = (), detail: Detail = None
) -> tuple[Exit, list[Uninstalled]]:
    """Uninstall the cluster from `nodes`, by default from all. Return the exit code and the reports."""
    verb, arguments = ("node-remove", {"nodes": nodes}) if nodes else ("down", {})
    stages = [CONTACT, REMOVE_STAGE.name]
    with record_run(workspace, verb, stages, arguments=arguments, detail=detail) as run:
        outcome, undone = remove_from_machines(run, nodes)
        run.code = outcome.code
    for node_result in undone:
        emit(node_result)
    report_errors(workspace, run.folder, outcome)
    return outcome.code, undone


def remove_from_machines(run: Run, nodes: Sequence[str] = ()) -> tuple[Outcome, list[Uninstalled]]:
    """Undo all recorded changes on `nodes`, by default on all nodes. The outcome lists the unreachable nodes.

    A node may have run other services before the cluster was installed on it. Those earlier services are started
    again only if the whole cluster is removed, not if single nodes are removed.
    """
    outcome, reports = Outcome(), []

    def collect_report(event: Event) -> None:
        if isinstance(event, TaskEnded) and event.stage == REMOVE_STAGE.name and event.diff:
            reports.append(Uninstalled(event.node, **json.loads(event.diff)))

    contacted = contact_all(run, outcome, nodes)
    if not nodes:
        deregister(run.workspace)
    reachable = prepare_removal(run, contacted)
    if contacted and not reachable:  # to Ansible, an empty list would mean all nodes
        return outcome, reports
    inventory = run.workspace.render()
    outcome.converged = converge(
        inventory,
        [RETIRE_STAGE if nodes else REMOVE_STAGE],
        run.folder.path,
        fan_out(run.emit, collect_report),
        limit=reachable,
        redact=run.redact,
    )
    ssh.on_all(map(run.workspace.host, reachable), remove_temporary_folders)
    if not nodes:
        contact.remove_authority(run.workspace)
    return outcome, reports


def remove_temporary_folders(host: Host) -> None:
    """Delete the directories that Ansible creates for its modules, if they are empty."""
    homes = dict.fromkeys(["~root", f"~{host.vars['ansible_user']}"])
    folders = " ".join(f"{home}/.ansible/{name}" for home in homes for name in ("tmp", ""))
    ssh.run(host, f"rmdir --ignore-fail-on-non-empty {folders} 2>/dev/null")
