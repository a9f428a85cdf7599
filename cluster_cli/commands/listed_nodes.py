"""Add machines from an Ansible inventory or a Terraform state file, unless the topology already has them."""

from collections.abc import Mapping, Sequence
from pathlib import Path

import click

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.commands.init import print_note
from cluster_cli.commands.node_changes import Options, Result, show_result, write_and_apply
from cluster_cli.operations.adopt.yaml_text import format_flow
from cluster_cli.operations.machine_lists.read import read_machine_list
from cluster_cli.operations.machine_lists.topology import node_entry, with_addresses
from cluster_cli.operations.topology_change import Refusal, prepare_change
from cluster_cli.render.node_edits.adding import MACHINE_SSH_SETTINGS, add
from cluster_cli.render.workspace import Workspace, command_line
from cluster_cli.topology.model import Topology


def add_listed_nodes(
    source: Path, requested: Sequence[str], like: str | None, site: str | None, options: Options
) -> int:
    """Add the machines of an inventory or state file, with their addresses and SSH settings. Return the exit code.

    If a node of the topology is missing from that file, the node stays in the topology.

    Args:
        requested: The names of the machines and groups to add; empty for all.
    """
    workspace = Workspace.open(options.cluster)
    refuse_lab(workspace)
    if like:
        workspace.host(like)
    settings = new_nodes(source, requested, workspace.topology, like)
    if not settings:  # apply the topology anyway: the user may be retrying after a failure
        click.echo(f"every machine in {source} is already in {workspace.paths.topology}", err=True)

    def edit_topology(text: str) -> str:
        template_node = like
        for name, node_settings in settings.items():
            text = add(
                text, name, template_node, {**node_settings, **({"site": site} if site else {})}, at_end=False
            )
            template_node = name if like else None
        return text

    refusal = Refusal(
        f"the machines in {source} cannot be added", "name only some of the machines, or correct that file"
    )
    changed = prepare_change(workspace, list(settings), edit_topology, refusal)
    result = Result("add", list(settings))
    write_and_apply(workspace, changed, options, result)
    if not settings:
        return show_result(workspace, options, result, command_line(workspace, "status"), undo_label="to check it")
    return show_result(
        workspace, options, result, undo=command_line(workspace, f"node remove {' '.join(settings)}")
    )


def new_nodes(
    source: Path, requested: Sequence[str], topology: Topology, like: str | None
) -> dict[str, Mapping[str, str]]:
    """Return the settings of the machines that are not in the topology yet.

    SSH settings that `source` does not have are copied from the node `like`. If `requested` is empty, the function
    also prints the topology's nodes that are missing from `source`.
    """
    machines = read_machine_list(source, requested, print_note)
    names = {machine.name for machine in machines}
    if not requested and (missing := [name for name in topology.nodes if name not in names]):
        click.echo(f"not in {source}, but kept in the topology: {', '.join(missing)}", err=True)
    new_machines = [machine for machine in machines if machine.name not in topology.nodes]
    new_machines = with_addresses(source, new_machines, print_note)
    copied_ssh = (
        topology.nodes[like].ssh.model_dump(mode="json", exclude_none=True, exclude=MACHINE_SSH_SETTINGS)
        if like
        else {}
    )
    common = topology.ssh.model_copy(update=copied_ssh)
    entries = {machine.name: node_entry(machine, common) for machine in new_machines}
    if like and any("ssh" in entry for entry in entries.values()):
        # With `like`, each new node's entry starts as a copy of the entry that was added before it. Set `ssh` on
        # every new node, so that no node inherits the `ssh` settings of another new node.
        entries = {name: {**entry, "ssh": copied_ssh | entry.get("ssh", {})} for name, entry in entries.items()}
    return {name: {key: format_flow(value) for key, value in entry.items()} for name, entry in entries.items()}


def refuse_lab(workspace: Workspace) -> None:
    """Raise ClusterError if the cluster is a lab, because a lab creates its own nodes."""
    if workspace.topology.is_lab:
        raise ClusterError(
            "a lab creates its own nodes, so --inventory cannot be used",
            where=str(workspace.paths.topology),
            hint="cluster node add NODE",
            code=Exit.USAGE,
        )
