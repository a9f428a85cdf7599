"""Describe the differences between podman and docker as data.

The options for a systemd node were found by experiment (podman 4.3, docker 20.10, runc and crun, hybrid cgroups).
Nodes get a list of capabilities instead of --privileged, so that they cannot access the host's devices. The list
omits CAP_SYS_TIME, so that they cannot change the host's clock either.
"""

from collections.abc import Mapping
from dataclasses import dataclass

from cluster_cli.platforms import install_hint

# The capabilities that systemd, nft, sysctl, mounts, FUSE, chrony, VRRP raw sockets and databases need.
# Deliberately left out: SYS_TIME, SYS_MODULE, SYS_BOOT, SYS_RAWIO.
CAPABILITIES = (
    *("AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "DAC_READ_SEARCH", "FOWNER", "FSETID", "IPC_LOCK", "IPC_OWNER"),
    *(
        "KILL",
        "LEASE",
        "LINUX_IMMUTABLE",
        "MKNOD",
        "NET_ADMIN",
        "NET_BIND_SERVICE",
        "NET_BROADCAST",
        "NET_RAW",
    ),
    *("SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_ADMIN", "SYS_CHROOT", "SYS_NICE", "SYS_PTRACE"),
)


@dataclass(frozen=True)
class Dialect:
    """The properties of an engine."""

    name: str
    install_hint: str  # how to install it
    storage_dir: str  # directory of its images and containers
    needs_daemon: bool  # whether it needs a daemon
    multiple_networks: bool  # whether `run` accepts several networks; if not, `network connect` must add them
    runtimes: Mapping[str, tuple[str, ...]]  # OCI runtimes to try, by cgroup layout; empty if the daemon chooses
    node_flags: tuple[str, ...]
    cgroup_flags: Mapping[str, tuple[str, ...]]  # by cgroup layout
    unified_flags: tuple[str, ...]  # for a node whose systemd supports only cgroup v2, on a hybrid host
    full_listing: bool  # true if `ps` and `network ls` print all properties as JSON, so `inspect` is not needed
    without_systemd_mode: tuple[str, ...] = ()  # replace the engine's own support for systemd
    import_changes: tuple[str, ...] = ()
    cpu_share_flags: tuple[str, ...] = ()  # give each node its own share of processor time; see host.py


_TMPFS_FLAGS = ("--tmpfs=/run:mode=755", "--tmpfs=/tmp:exec,mode=1777")
# The engine's own /dev/shm has 64 MB, which Corosync and Pacemaker nearly fill, and podman can keep its files when
# a node is killed. As on a machine, this one may take half of the memory, and is empty after each boot.
_SHARED_MEMORY_FLAG = "--tmpfs=/dev/shm:mode=1777"
# systemd 258 and later needs cgroup v2 (see its NEWS file). A hybrid host has both the v1 hierarchies and a v2
# hierarchy. These flags give the node only the v2 hierarchy.
_CGROUP_V2_FLAGS = ("--cgroupns=host", "--volume=/sys/fs/cgroup/unified:/sys/fs/cgroup:rw")
_PLAIN_PODMAN = ("--systemd=false", *_TMPFS_FLAGS, "--env=container=podman")

PODMAN = Dialect(
    name="podman",
    install_hint=f"run `{install_hint('podman runc crun netavark aardvark-dns')}` or `make setup`",
    storage_dir="/var/lib/containers",
    needs_daemon=False,
    multiple_networks=True,
    # On a hybrid host, runc is tried first, because crun is unreliable there. crun fails on such a host if any
    # cgroup controller is attached to the v2 hierarchy. A running lab can cause the last such controller to move
    # to v1, so that crun works for a while. But a reboot moves the controller back to v2, and crun fails again.
    runtimes={"v2": ("crun", "runc"), "v1": ("crun", "runc"), "hybrid": ("runc", "crun"), "none": ("runc",)},
    node_flags=("--systemd=always", "--security-opt=label=disable"),
    cgroup_flags={},
    # Turn off podman's systemd mode, because it mounts the v1 hierarchies. The other flags replace that mode.
    unified_flags=(*_PLAIN_PODMAN, *_CGROUP_V2_FLAGS),
    full_listing=True,
    without_systemd_mode=_PLAIN_PODMAN,
    import_changes=("STOPSIGNAL SIGRTMIN+3",),
    cpu_share_flags=("--cgroup-parent=/",),
)

# On v1 and hybrid hosts, a docker node mounts only systemd's cgroup hierarchy. If it mounted all of
# /sys/fs/cgroup, the node's systemd would remount the host's tmpfs read-only and mount new hierarchies.
_SYSTEMD_HIERARCHY = ("--cgroupns=host", "--volume=/sys/fs/cgroup/systemd:/sys/fs/cgroup/systemd:rw")
_ALL_HIERARCHIES = ("--cgroupns=host", "--volume=/sys/fs/cgroup:/sys/fs/cgroup:rw")

DOCKER = Dialect(
    name="docker",
    install_hint=f"run `{install_hint('docker.io')}`, then `systemctl start docker`",
    storage_dir="/var/lib/docker",
    needs_daemon=True,
    multiple_networks=False,
    runtimes={},
    node_flags=(*_TMPFS_FLAGS, "--env=container=docker"),
    cgroup_flags={"v1": _SYSTEMD_HIERARCHY, "hybrid": _SYSTEMD_HIERARCHY, "v2": _ALL_HIERARCHIES},
    unified_flags=_CGROUP_V2_FLAGS,
    full_listing=False,
)

DIALECTS: Mapping[str, Dialect] = {dialect.name: dialect for dialect in (PODMAN, DOCKER)}


def node_flags(
    dialect: Dialect, layout: str, limits: Mapping[str, int], *, fuse: bool, unified: bool = False
) -> list[str]:
    """Return the engine's `run` options for a systemd node, given the host's cgroup layout and the node's ulimits.

    Args:
        unified: Whether the node's systemd supports only cgroup v2.
    """
    return [
        "--cap-drop=ALL",
        *(f"--cap-add={capability}" for capability in CAPABILITIES),
        "--security-opt=seccomp=unconfined",
        "--security-opt=apparmor=unconfined",
        "--stop-signal=SIGRTMIN+3",
        _SHARED_MEMORY_FLAG,
        *(f"--ulimit={name}={limit}:{limit}" for name, limit in limits.items()),
        *(["--device=/dev/fuse"] if fuse else []),
        *dialect.node_flags,
        *(dialect.unified_flags if unified and layout == "hybrid" else dialect.cgroup_flags.get(layout, ())),
    ]
