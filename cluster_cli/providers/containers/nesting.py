"""Describe the container of a node that runs containers itself.

Such a node has the capabilities of any other node. It has its own cgroup namespace, so it sees only the cgroups
below its own, which it may change. It cannot widen its access to devices.
"""

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.containers.engine import Container
from cluster_cli.providers.containers.engine_differences import Dialect
from cluster_cli.providers.containers.node_setup import INIT_SCRIPT

LABEL = "io.cluster.runs-containers"
VOLUMES = ("/var/lib/containerd",)  # overlayfs cannot be the upper layer of another overlayfs
# kubelet insists on /dev/kmsg and on three settings of the kernel. It gets plain files, so the host is unchanged.
# /dev/kmsg is a null device of its own: through a link, ProtectKernelLogs would hide /dev/null from a service.
# The folder of the hierarchies becomes read-only, or else systemd would mount further ones, at the host's root.
START_SCRIPT = r"""set -eu
for folder in $(awk '$3 ~ /^cgroup2?$/ { print $2 }' /proc/mounts); do mount -o remount,bind,rw "$folder"; done
devices=/sys/fs/cgroup/devices/devices.allow
[ ! -e $devices ] || mount --bind -o ro $devices $devices
[ -e /sys/fs/cgroup/cgroup.controllers ] || mount -o remount,ro /sys/fs/cgroup
mount --make-rshared /
rm -f /dev/kmsg && mknod /dev/kmsg c 1 3
for setting in vm/overcommit_memory=1 kernel/panic=10 kernel/panic_on_oops=1; do
  file=$(mktemp -p /run) && echo "${setting#*=}" >"$file"
  mount --bind "$file" "/proc/sys/${setting%=*}"
done
"""
START_COMMAND = ("sh", "-c", START_SCRIPT + INIT_SCRIPT)


def flags(dialect: Dialect, usual: list[str]) -> list[str]:
    """Return the options for the engine's `run` command, given those of an ordinary node."""
    kept = [flag for flag in usual if not flag.startswith(("--systemd", "--cgroupns", "--volume=/sys/fs/cgroup"))]
    volumes = [f"--volume={folder}" for folder in VOLUMES]
    return [*kept, *dialect.without_systemd_mode, "--cgroupns=private", *volumes, f"--label={LABEL}=yes"]


def mismatch(node: str, container: Container) -> ClusterError | None:
    """Return an error if a node must run containers, but was created without the means."""
    if LABEL in container.labels:
        return None
    return ClusterError(
        "this lab node cannot run containers",
        where=node,
        why="it was created before the topology asked for that",
        hint=f"use a new node, or delete this one with its data: cluster node replace {node}",
    )
