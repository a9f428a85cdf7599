"""Find the disks that a run would format, and erase those with other data only if the user has named them."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from shlex import quote
from typing import Any

from cluster_cli.base.counts import format_size
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.node_programs import sent_script
from cluster_cli.contract.disks import DiskUse
from cluster_cli.contract.precheck import ValidSecrets
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.services import SERVICES
from cluster_cli.topology.model import Topology
from cluster_node.base.disks import may_be_ours

OPTION = "--erase-disk"
FILESYSTEMS = ("ext4", "xfs")


@dataclass(frozen=True)
class NewDisk:
    """A disk that a run would format.

    Attributes:
        found: The types of its signatures. It is empty for an empty disk.
        keep: How to keep its data, if that may be the cluster's own. No message then advises erasing the disk.
    """

    use: DiskUse
    size: int
    found: tuple[str, ...]
    keep: str = ""

    @property
    def action(self) -> str:
        """Return the effect for `cluster plan`."""
        if self.keep:
            return f"refuse {self.use.device} for {self.use.purpose}: {self.keep}"
        content = f"has {' and '.join(self.found)} on it; needs {OPTION}" if self.found else "empty"
        verb = "erase" if self.found else "format"
        return f"{verb} {self.use.device} for {self.use.purpose} ({format_size(self.size)}, {content})"


def declared_disks(topology: Topology, stages: Collection[str] | None = None) -> list[DiskUse]:
    """Return the disks of these stages. The default is all stages."""
    services = (service for service in SERVICES if stages is None or service.name in stages)
    return [use for service in services for use in service.disks(topology)]


def source() -> str:
    """Return the program that describes the disks in its arguments."""
    return sent_script("base.disks")


def devices_on(topology: Topology, node: str) -> list[str]:
    """Return the disks that any service uses on a node."""
    return [use.device for use in declared_disks(topology) if use.node == node]


def is_formatted(use: DiskUse, signatures: Sequence[Sequence[str]], secrets: ValidSecrets) -> bool:
    """Return whether a disk has the signature that this cluster gives it."""
    kind, uuid = use.signature
    return any(
        [kind, it] in signatures for it in (secrets.get(use.uuid_secret, ()) if use.uuid_secret else [uuid])
    )


def advice_to_keep(
    use: DiskUse, signatures: Sequence[Sequence[str]], uses: Sequence[DiskUse], secrets: ValidSecrets
) -> str:
    """Return whose data a disk has and how to keep it, if that may be the cluster's own; otherwise ""."""
    if owner := next((other for other in uses if is_formatted(other, signatures, secrets)), None):
        return f"it has this cluster's data for {owner.purpose}; correct the disk in the topology"
    for kind, uuid in sorted(signatures, key=lambda pair: pair[0] in FILESYSTEMS):
        if may_be_ours(kind, uuid) or any(uuid and uuid == other.signature[1] for other in uses):
            way = "if a name or a disk has changed in the topology, put that back"
            if kind in FILESYSTEMS and use.signature[0] in FILESYSTEMS:
                way = f"to mount it with its data, set `type: {kind}` and `uuid: {uuid}`"
            return f"its {kind} may be this cluster's; {way}"
    return ""


def new_disks(
    uses: Sequence[DiskUse],
    reports: Mapping[str, Mapping[str, Any]],
    secrets: ValidSecrets | None = None,
    all_uses: Sequence[DiskUse] = (),
) -> tuple[NewDisk, ...]:
    """Return the disks that are not set up yet. Raises ClusterError if one of them cannot be used.

    Args:
        reports: The output of cluster_node/base/disks.py, by node. It lacks the nodes that the run leaves out.
        all_uses: The disks of all stages, if the run has only some.
    """
    found, owners = [], dict[tuple[str, str], DiskUse]()
    for use in (use for use in uses if use.node in reports):
        disk = reports[use.node][use.device]
        other = owners.setdefault((use.node, disk["device"]), use)
        if other is use and is_formatted(use, disk["signatures"], secrets or {}):
            continue
        keep = advice_to_keep(use, disk["signatures"], all_uses or uses, secrets or {})
        if obstacle := disk["obstacle"] if other is use else f"is also the disk of {other.purpose}":
            raise ClusterError(
                f"{use.device} cannot be used for {use.purpose}; nothing was changed",
                where=use.node,
                why=f"it {obstacle}" + (f", and {keep}" if keep and other is use else ""),
                hint=f"choose another disk in the topology; to list them: cluster exec -n {use.node} -- lsblk"
                + (f"; {use.hint}" if use.hint else ""),
            )
        kinds = tuple(dict.fromkeys(kind for kind, _ in disk["signatures"]))
        found.append(NewDisk(use, disk["size"], kinds, keep))
    return tuple(found)


def refuse_unknown_names(topology: Topology, named: Collection[str]) -> None:
    """Raise ClusterError (exit 2) if the user has named a disk that the topology does not use."""
    known = [use.name for use in declared_disks(topology)] if named else []
    if unknown := [name for name in named if name not in known]:
        hint = f"choose from: {', '.join(known)}" if known else f"remove {OPTION}"
        raise ClusterError(f"the topology formats no disk {unknown[0]}", hint=hint, code=Exit.USAGE)


def require_named(disks: Sequence[NewDisk], named: Collection[str]) -> None:
    """Raise ClusterError (exit 6) if a disk has data, and the user has not named it. --yes is not enough."""
    if missing := [disk for disk in disks if disk.found and disk.use.name not in named]:
        options = " ".join(f"{OPTION} {disk.use.name}" for disk in disks if disk.found)
        ours = next((disk for disk in missing if disk.keep), None)
        raise ClusterError(
            f"{'a disk is' if len(missing) == 1 else f'{len(missing)} disks are'} not empty; nothing was changed",
            where=", ".join(dict.fromkeys(disk.use.node for disk in missing)),
            why="\n         ".join(f"{disk.use.name} has {' and '.join(disk.found)} on it" for disk in missing),
            hint=f"{ours.use.name}: {ours.keep}"
            if ours
            else f"choose an empty disk in the topology, or destroy that data with: cluster up {options}",
            code=Exit.SERVICES_IN_USE,
        )


def erase(workspace: Workspace, disk: NewDisk) -> None:
    """Remove all signatures from a disk. Raises ClusterError, also for a disk that is in use."""
    command = f"python3 -c {quote(source())} --erase {quote(disk.use.device)}"
    result = ssh.run(workspace.host(disk.use.node), command, timeout=120)
    if result.rc:
        message, hint = f"{disk.use.device} could not be erased", "fix the cause, then run the same command again"
        raise ClusterError(message, where=disk.use.node, why=result.err.strip(), hint=hint, code=result.exit_code)
