"""Give a node that is a container its extra disks: sparse files, under the names that a guest's disks have."""

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.containers.command import error_text
from cluster_cli.providers.containers.engine import Engine
from cluster_cli.providers.containers.plan import LabNode
from cluster_cli.topology.disks import LAB_DISK
from cluster_node.base.disks import LAB_FILES

LINKS = "/etc/tmpfiles.d/cluster-disks.conf"  # /dev is empty at each boot


def make_disk_files(engine: Engine, container: str, node: LabNode, pid: int) -> None:
    """Create or enlarge the files. None is ever shrunk or deleted. Raises ClusterError."""
    if not node.disk_files:
        return
    lines = ["set -e", f"mkdir -p {LAB_FILES}", f": >{LINKS}"]
    for name, size in node.disk_files.items():
        file = f"{LAB_FILES}/{name}"
        lines += [
            f"(umask 077; truncate --size '>{size}M' {file})",
            f"echo L {LAB_DISK}{name} - - - - {file} >>{LINKS}",
        ]
    script = "\n".join((*lines, f"systemd-tmpfiles --create {LINKS}", ""))
    result = engine.enter(container, ["sh", "-s"], stdin=script, timeout=60, pid=pid)
    if result.returncode:
        hint = "free some space on this machine, and repeat the command"
        raise ClusterError("its disks could not be created", where=node.name, why=error_text(result), hint=hint)
