"""Add, replace and remove a disk of Ceph for `cluster disk`: edit the topology, and apply it."""

from collections.abc import Sequence
from dataclasses import dataclass

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.rolling.changes import Options, Result, apply_topology, report_diff
from cluster_cli.operations.topology_change import Refusal, prepare_change
from cluster_cli.render.node_edits.disks import with_lab_disk, with_osd_disks
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.identity import confirm_secrets
from cluster_cli.topology.disks import LAB_DISK
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import did_you_mean

DEFAULT_SIZE = "4g"


@dataclass(frozen=True, kw_only=True)
class DiskChange(Options):
    """The request to take the disk `old` from a node, and to give it the disk `new`. One of them can be empty.

    Attributes:
        erase: Whether the user agreed to destroy what is on the new disk.
        size: The size of a new disk in a lab.
    """

    node: str
    old: str = ""
    new: str = ""
    erase: bool = False
    size: str | None = None


def change_disk(request: DiskChange) -> Result:
    """Change the node's `osd_disks`, and apply the topology, which moves the data."""
    workspace, name, old, new = Workspace.open(request.cluster), request.node, request.old, request.new
    workspace.host(name)
    topology, node = workspace.topology, workspace.topology.nodes[name]
    refuse_unknown(topology, request, node.osd_disks)
    lab_name = new.removeprefix(LAB_DISK) if new.startswith(LAB_DISK) and topology.traits.chooses_kernels else ""

    if request.size and lab_name in node.disks and request.size != node.disks[lab_name].size:
        message = f"{name} already has {new}, with {node.disks[lab_name].size}"
        raise ClusterError(message, hint="remove --size, or choose another name", code=Exit.USAGE)
    if old and old not in node.osd_disks:
        tell(f"{old} is not a disk of {name}, and {new} already is; this only finishes an earlier replacement")

    def edit(text: str) -> str:
        if lab_name and lab_name not in node.disks:
            size = request.size or next((disk.size for disk in node.disks.values()), DEFAULT_SIZE)
            text = with_lab_disk(text, name, {key: disk.size for key, disk in node.disks.items()}, lab_name, size)
        return with_osd_disks(text, name, node.osd_disks, old, new)

    verb = "replace" if old and new else "add" if new else "remove"
    hint = "correct the command" if new else f"add another disk first: cluster disk add {name} DISK"
    changed = prepare_change(workspace, [name], edit, Refusal(f"the disks of {name} were not changed", hint))
    result = Result(f"disk {verb}", [name])
    if request.applying:
        confirm_secrets(workspace)
    report_diff(changed, result)
    if changed.diff and not request.dry:
        changed.write(workspace.paths.lock)
    if request.applying and not request.dry:
        apply_topology(request, result, erase_disks=[f"{name}:{new}"] if request.erase else ())
    return result


def refuse_unknown(topology: Topology, request: DiskChange, listed: Sequence[str]) -> None:
    """Raise ClusterError (exit 2) unless the node stores data of Ceph, and has the old disk or already the new."""
    if not topology.ceph or request.node not in topology.ceph.osds:
        hint = "add it to `ceph.osds`; for other disks, see docs/how-to/disks.md"
        raise ClusterError(f"{request.node} stores no data of Ceph", hint=hint, code=Exit.USAGE)
    if request.old and request.old not in listed and request.new not in listed:
        hint = f"{did_you_mean(request.old, listed) or 'it has none'}; to finish an earlier removal: cluster up"
        raise ClusterError(f"{request.old} is not a disk of {request.node}", hint=hint, code=Exit.USAGE)
    if request.size and not topology.traits.chooses_kernels:
        raise ClusterError("--size applies only to a lab", hint="remove it", code=Exit.USAGE)
