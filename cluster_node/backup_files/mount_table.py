"""Find the file systems that are mounted below a directory."""

import os
import re
from collections.abc import Iterable, Iterator, Sequence

from cluster_node.backup_files import patterns
from cluster_node.base.mounts import read_text

MOUNTS_FILE = "/proc/self/mounts"
# File systems of these types have no data of their own that outlasts a reboot.
VOLATILE_TYPES = frozenset((
    "binfmt_misc", "bpf", "cgroup", "cgroup2", "configfs", "debugfs", "devpts", "devtmpfs", "fuse.lxcfs",
    "hugetlbfs", "mqueue", "nfsd", "nsfs", "overlay", "proc", "ramfs", "rpc_pipefs", "securityfs", "squashfs",
    "sysfs", "tmpfs", "tracefs",
))  # fmt: skip


def mounts_below(path: str) -> dict[str, str]:
    """Return the type of each file system that is mounted below a path, by its mount point."""
    if os.path.islink(path):
        return {}
    real_path, found = os.path.realpath(path), {}
    for row in map(str.split, read_text(MOUNTS_FILE).splitlines()):
        target = re.sub(r"\\([0-7]{3})", lambda match: chr(int(match[1], 8)), row[1])
        if target.startswith(f"{real_path}/"):
            found[path + target.removeprefix(real_path)] = row[2]
    return found


def uncovered(mounts: Iterable[str], excludes: Sequence[str], covered: Iterable[str]) -> Iterator[str]:
    """Yield those mount points that have data, and that are neither excluded nor `covered` in another way."""
    decided = {os.path.realpath(path.removesuffix("/*")) for path in covered}
    for mount in sorted(set(mounts)):
        volatile = mounts_below(os.path.dirname(mount)).get(mount) in VOLATILE_TYPES
        if not (volatile or os.path.realpath(mount) in decided or patterns.is_excluded(mount, excludes)):
            yield mount
