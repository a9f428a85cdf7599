"""Add machines from an Ansible inventory or a Terraform state file, unless the topology already has them."""

from collections.abc import Mapping, Sequence
from pathlib import Path

import click

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.commands.node_changes import Options, Result, carry_out, finish
from cluster_cli.operations.adopt.yaml_text import flow
from cluster_cli.operations.machine_lists.read import read
from cluster_cli.operations.machine_lists.topology import address, node
from cluster_cli.operations.topology_change import Refusal, change
from cluster_cli.render.node_edits.adding import OWN_SSH, add
from cluster_cli.render.workspace import Workspace, command_line
from cluster_cli.topology.model import Topology


def add_listed(source: Path, wanted: Sequence[str], like: str | None, site: str | None, options: Options) -> int:
    """Add the machines of an inventory or state file, with their addresses and SSH settings. Return the exit code.

    Nodes that are no longer in that file stay in the topology.

    Args:
        wanted: The names of the machines and groups to add; empty for all.
    """
    workspace = Workspace.open(options.cluster)
    refuse_lab(workspace)
    if like:
        workspace.host(like)
    settings = new_nodes(source, wanted, workspace.topology, like)
    if not settings:  # apply the topology anyway: the user may be retrying after a failure
        click.echo(f"every machine of {source} is in {workspace.paths.topology}", err=True)

    def edited(text: str) -> str:
        similar = like
        for name, own in settings.items():
            text = add(text, name, similar, {**own, **({"site": site} if site else {})}, at_end=False)
            similar = name if like else None
        return text

    refusal = Refusal(
        f"the machines of {source} cannot be added", "choose some of them by name, or correct the list"
    )
    changed = change(workspace, list(settings), edited, refusal)
    result = Result("add", list(settings))
    carry_out(workspace, changed, options, result)
    if not settings:
        return finish(workspace, options, result, command_line(workspace, "status"), undo_label="to check it")
    return finish(workspace, options, result, undo=command_line(workspace, f"node remove {' '.join(settings)}"))


def new_nodes(
    source: Path, wanted: Sequence[str], topology: Topology, like: str | None
) -> dict[str, Mapping[str, str]]:
    """Return the settings of the machines that are not in the topology. Print nodes that `source` lacks.

    SSH settings that `source` does not have are copied from the node `like`.
    """
    listed = read(source, wanted)
    names = {each.name.lower() for each in listed}
    if not wanted and (missing := [name for name in topology.nodes if name not in names]):
        click.echo(f"not in {source}, and kept: {', '.join(missing)}", err=True)
    new = [each for each in listed if each.name.lower() not in topology.nodes]
    copied = topology.nodes[like].ssh.model_dump(mode="json", exclude_none=True, exclude=OWN_SSH) if like else {}
    entries = {
        each.name.lower(): node(each, address(each), topology.ssh.model_copy(update=copied)) for each in new
    }
    if like and any("ssh" in entry for entry in entries.values()):
        # Each node is copied from the previous one. Always set `ssh`, so that it is not copied too.
        entries = {name: {**entry, "ssh": copied | entry.get("ssh", {})} for name, entry in entries.items()}
    return {name: {key: flow(value) for key, value in entry.items()} for name, entry in entries.items()}


def refuse_lab(workspace: Workspace) -> None:
    """Raise ClusterError if the cluster creates its own nodes."""
    if workspace.topology.is_lab:
        raise ClusterError(
            "a lab creates its own nodes, so it cannot take machines from a list",
            where=str(workspace.paths.topology),
            hint="cluster node add NODE",
            code=Exit.USAGE,
        )
