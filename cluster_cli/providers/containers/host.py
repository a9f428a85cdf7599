"""Read the properties of this machine that affect containers."""

import os
import resource
import shutil
from pathlib import Path

# A node's limit on processes and on open files. This value is enough for a database. It is also the highest
# process limit that podman gives to a container.
NODE_LIMIT = 32768
ROOT_CONTROLLERS = "/sys/fs/cgroup/cgroup.subtree_control"  # the cgroup v2 controllers for containers
SEARCH_PATH = os.pathsep.join([os.environ.get("PATH", ""), "/usr/local/sbin", "/usr/sbin", "/sbin"])


def program_path(name: str) -> str | None:
    """Return the path of a program, even if it is in an sbin directory outside of PATH."""
    return shutil.which(name, path=SEARCH_PATH)


def boot_id() -> str:
    """Return the kernel's boot ID. Cached facts about the kernel are valid until this ID changes."""
    return _read("/proc/sys/kernel/random/boot_id")


def cgroup_layout(mounts: str | None = None) -> str:
    """Return the cgroup layout (v1, hybrid, v2 or none) from `mounts`, by default from /proc/self/mounts."""
    rows = [line.split() for line in (_read("/proc/self/mounts") if mounts is None else mounts).splitlines()]
    kinds = {row[2]: row[1] for row in rows if len(row) > 2 and row[2] in ("cgroup", "cgroup2")}
    if "cgroup" not in kinds:
        return "v2" if "cgroup2" in kinds else "none"
    return "hybrid" if "cgroup2" in kinds else "v1"


def schedules_by_session() -> bool:
    """Return whether the scheduler divides processor time by session (setsid(2)), which would starve the nodes.

    That is the case with autogroups (sched(7)) on a host without systemd. All containers together then get only
    as much processor time as a single session. Each Ansible worker has its own session, so an Ansible run would
    take most of the processor time.
    """
    autogroups = _read("/proc/sys/kernel/sched_autogroup_enabled").strip() == "1"
    return autogroups and cgroup_layout() in ("v1", "hybrid") and not Path("/run/systemd/system").exists()


def supports_cpu_shares() -> bool:
    """Return whether a container can get a larger share of processor time, with the cgroup controller `cpu`."""
    return Path("/sys/fs/cgroup/cpu/cpu.shares").exists() or "cpu" in _read(ROOT_CONTROLLERS).split()


def ulimits(files: int | None = None, processes: int | None = None) -> dict[str, int]:
    """Return the ulimits for a node, capped at the hard limits of this machine."""
    hard = {
        "nofile": resource.getrlimit(resource.RLIMIT_NOFILE)[1] if files is None else files,
        "nproc": resource.getrlimit(resource.RLIMIT_NPROC)[1] if processes is None else processes,
    }
    return {name: NODE_LIMIT if limit < 0 else min(limit, NODE_LIMIT) for name, limit in hard.items()}


def read_sysctl(path: str) -> int | None:
    """Return the value of a numeric setting in /proc/sys, or None if the kernel does not have the setting."""
    text = _read(f"/proc/sys/{path}")
    return int(text) if text.isdigit() else None


def free_gib(path: str) -> float:
    """Return the free disk space in GiB at a path. The path does not have to exist yet."""
    existing = Path(path)
    while not existing.exists():
        existing = existing.parent
    return shutil.disk_usage(existing).free / 2**30


def _read(path: str) -> str:
    try:
        return Path(path).read_text(errors="replace").strip()
    except OSError:
        return ""
