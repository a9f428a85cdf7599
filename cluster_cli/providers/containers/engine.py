"""Call the container engine, podman or docker, with time limits."""

import json
import os
from collections.abc import Sequence
from dataclasses import dataclass, replace
from ipaddress import IPv4Address
from pathlib import Path
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.containers import command, host
from cluster_cli.providers.containers.command import ProcessResult
from cluster_cli.providers.containers.engine_differences import DIALECTS, Dialect, node_flags
from cluster_cli.providers.containers.runtime import find_working_runtime

NEEDS_ROOT = (
    "a lab needs a network bridge that this machine can reach (for VRRP and SSH), which rootless {name} "
    "does not have"
)


SUBNETS_FORMAT = "{{range .IPAM.Config}}{{.Subnet}} {{end}}"  # a format for docker's `network inspect`
RUNNING_STATES = ("running", "paused")
# The state of a container that the engine reports as running, but that has no processes. It can only be removed.
DEAD = "dead"
ATTEMPTS = 5  # how often `inspect` is tried; it fails if another process has just removed an object to inspect
# If keepalived gets no processor time for 0.3 s, another node takes over its virtual IP. To prevent that, nodes
# that can hold a virtual IP get eight times the usual share of processor time. So do nodes with their own kernel
# or containers, which need several times the processor time for the same work.
HIGH_PRIORITY_FLAG = "--cpu-shares=8192"
PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
# For each network of a container: the network's name in the engine, and the container's address in it.
NetworkAddresses = Sequence[tuple[str, IPv4Address]]


@dataclass(frozen=True)
class Container:
    """A container as the engine reports it.

    Attributes:
        state: The state that the engine reports (running, exited, paused, created), or DEAD.
        pid: The ID of the container's first process, or 0 if it has none.
    """

    name: str
    state: str
    labels: dict[str, str]
    networks: tuple[str, ...]
    pid: int = 0

    @property
    def running(self) -> bool:
        """Whether the container's processes exist. This is also true for a paused container."""
        return self.state in RUNNING_STATES


class Engine:
    """Calls podman or docker with the privileges that the engine needs."""

    def __init__(self, dialect: Dialect, *, sudo: Sequence[str] = (), runtime: str = "") -> None:
        self.dialect, self.sudo, self.runtime = dialect, tuple(sudo), runtime

    @classmethod
    def detect(cls, name: str) -> "Engine":
        """Return the engine of that name, ready to run nodes.

        Raises ClusterError if it is missing, if its daemon does not respond, if it cannot be run as root, or if no
        OCI runtime works.
        """
        dialect = DIALECTS[name]
        if not host.program_path(name):
            raise ClusterError(
                f"{name} is not installed", where="this machine", why="no such program", hint=dialect.install_hint
            )
        sudo = _privilege_prefix(dialect)
        return cls(dialect, sudo=sudo, runtime=find_working_runtime(dialect, [*sudo, name]))

    @property
    def name(self) -> str:
        """The name of the engine: podman or docker."""
        return self.dialect.name

    def argv(self, *args: str) -> list[str]:
        """Return the command line that calls the engine with these arguments."""
        runtime = ["--runtime", self.runtime] if self.runtime else []
        return [*self.sudo, self.name, *runtime, *args]

    def run(self, *args: str, timeout: float = 60, stdin: str | None = None, hint: str = "") -> str:
        """Call the engine and return its standard output. Raises ClusterError with the engine's error."""
        return command.run(self.argv(*args), timeout=timeout, stdin=stdin, hint=hint)

    def run_unchecked(self, *args: str, timeout: float = 60, stdin: str | None = None) -> ProcessResult:
        """Call the engine and return the result, whatever its exit code."""
        return command.run_unchecked(self.argv(*args), timeout=timeout, stdin=stdin)

    def exec(
        self, container: str, argv: Sequence[str], *, stdin: str | None = None, timeout: float = 60
    ) -> ProcessResult:
        """Run a program as root in a running container, and return the result."""
        flags = [] if stdin is None else ["--interactive"]
        return self.run_unchecked("exec", *flags, container, *argv, stdin=stdin, timeout=timeout)

    def enter(
        self, container: str, argv: Sequence[str], *, stdin: str | None = None, timeout: float = 60, pid: int = 0
    ) -> ProcessResult:
        """Run a program like `exec`, but through nsenter if possible, which is faster.

        With nsenter, the container's limits and its list of capabilities do not apply to the program.

        Args:
            pid: The ID of the container's first process. If it is 0, the engine is asked for the ID.
        """
        can_enter = (self.sudo or os.geteuid() == 0) and host.program_path("nsenter")
        if can_enter and (pid := pid or self._init_pid(container)):
            nsenter = [*self.sudo, "nsenter", f"--target={pid}", "--all", "env", "--ignore-environment", PATH]
            return command.run_unchecked([*nsenter, *argv], timeout=timeout, stdin=stdin)
        return self.exec(container, argv, stdin=stdin, timeout=timeout)

    def _init_pid(self, container: str) -> int:
        """Return the ID of a container's first process, or 0 if the container does not run."""
        result = self.run_unchecked("container", "inspect", "--format", "{{.State.Pid}}", container)
        return 0 if result.returncode else int(result.stdout)

    def node_flags(self, *, unified: bool = False, high_priority: bool = False) -> list[str]:
        """Return the options for the engine's `run` command that a node needs on this host.

        Args:
            unified: Whether the node's systemd needs cgroup v2, the unified hierarchy.
            high_priority: Whether the node must be scheduled promptly even on a busy host.
        """
        fuse = Path("/dev/fuse").exists()
        flags = node_flags(self.dialect, host.cgroup_layout(), host.ulimits(), fuse=fuse, unified=unified)
        flags += [HIGH_PRIORITY_FLAG] if high_priority and host.supports_cpu_shares() else []
        return [*flags, *(self.dialect.cpu_share_flags if host.schedules_by_session() else ())]

    def run_node(self, name: str, networks: NetworkAddresses, args: Sequence[str], hint: str) -> None:
        """Create and start a container on these networks. `args` is the rest of the engine's command line."""
        (first_network, address), *others = networks
        if not others:
            flags = ("--network", first_network, "--ip", str(address), "--mac-address", mac_address(address))
            self.run("run", "--detach", *flags, *args, timeout=120, hint=hint)
        elif self.dialect.multiple_networks:
            network_specs = (
                f"{bridge}:ip={ip},mac={mac_address(ip)},interface_name=eth{i}"
                for i, (bridge, ip) in enumerate(networks)
            )
            network_flags = [arg for network in network_specs for arg in ("--network", network)]
            self.run("run", "--detach", *network_flags, *args, timeout=120, hint=hint)
        else:
            self.run("create", "--network", first_network, "--ip", str(address), *args, timeout=120, hint=hint)
            for bridge, ip in others:
                self.run("network", "connect", "--ip", str(ip), bridge, name, hint=hint)
            self.run("start", name, timeout=120, hint=hint)

    def containers(self, label: str) -> list[Container]:
        """Return all containers with this label (key or key=value), including dead ones."""
        if self.dialect.full_listing:
            output = self.run("ps", "--all", "--format", "json", "--filter", f"label={label}")
            return [_container_from_ps(row) for row in json.loads(output or "[]")]
        listing = ("ps", "--all", "--quiet", "--filter", f"label={label}")
        raw = self._inspect(listing, ("inspect", "--type", "container"))
        return [_container_from_inspect(row) for row in json.loads(raw or "[]")]

    def remove(self, containers: Sequence[str]) -> None:
        """Remove containers, running or not, with their anonymous volumes. Missing containers are ignored."""
        if containers:
            self.run("rm", "--force", "--volumes", *self._no_wait_flags(), *containers, timeout=120)

    def networks(self, label: str = "") -> dict[str, list[str]]:
        """Return the engine's networks and their subnets. With `label`, list only the networks that have it."""
        if self.dialect.full_listing:
            filter_flags = ["--filter", f"label={label}"] if label else []
            rows = json.loads(self.run("network", "ls", "--format", "json", *filter_flags) or "[]")
            return {row["name"]: [subnet["subnet"] for subnet in row.get("subnets") or ()] for row in rows}
        lines = self._inspect_networks(label, "{{.Name}} " + SUBNETS_FORMAT).splitlines()
        return {fields[0]: fields[1:] for fields in (line.split() for line in lines) if fields}

    def network_labels(self, label: str) -> set[str]:
        """Return the values of a label on the networks that have it."""
        return set(self._inspect_networks(label, f'{{{{index .Labels "{label}"}}}}').split())

    def _inspect_networks(self, label: str, template: str) -> str:
        filter_flags = ["--filter", f"label={label}"] if label else []
        listing = ("network", "ls", "--format", "{{.Name}}", *filter_flags)
        return self._inspect(listing, ("network", "inspect", "--format", template))

    def _inspect(self, listing: Sequence[str], inspect: Sequence[str]) -> str:
        """Return the output of `inspect` for all objects that the `listing` command prints, or "" for none.

        If another process removes an object between the two calls, `inspect` fails as a whole. The objects are
        then listed again.
        """
        for _ in range(ATTEMPTS):
            names = self.run(*listing).split()
            if not names:
                return ""
            inspected = self.run_unchecked(*inspect, *names)
            if inspected.returncode == 0:
                return inspected.stdout
        raise ClusterError(f"{self.name} inspect failed", why=command.error_text(inspected))

    def has_image(self, reference: str) -> bool:
        """Return whether the engine has the image."""
        return self.run_unchecked("image", "inspect", "--format", "{{.Id}}", reference).returncode == 0

    def _no_wait_flags(self) -> list[str]:
        """Return the option that keeps podman from waiting ten seconds for systemd to stop, or [] for docker."""
        return [] if self.dialect.needs_daemon else ["--time", "0"]


def sudo_prefix() -> tuple[str, ...] | None:
    """Return the prefix that runs a command as root: `sudo -n`, or () if this process already runs as root.

    Return None if sudo does not work without a password.
    """
    if os.geteuid() == 0:
        return ()
    if host.program_path("sudo") and command.run_unchecked(["sudo", "-n", "true"], timeout=10).returncode == 0:
        return ("sudo", "-n")
    return None


def _privilege_prefix(dialect: Dialect) -> tuple[str, ...]:
    """Return the sudo prefix that the engine needs, if any. Raises ClusterError if the engine cannot be called."""
    if dialect.needs_daemon and not (error := _daemon_error(dialect.name, ())):
        return ()
    sudo = sudo_prefix()
    if dialect.needs_daemon:
        if not sudo or (error := _daemon_error(dialect.name, sudo)):
            raise ClusterError(
                f"the {dialect.name} daemon does not answer",
                where="this machine",
                why=error,
                hint=dialect.install_hint,
            )
        return sudo
    if sudo is None:
        raise ClusterError(
            f"{dialect.name} cannot be run as root here",
            where="this machine",
            why=NEEDS_ROOT.format(name=dialect.name),
            hint="run as root, or let this user run sudo without a password",
        )
    return sudo


def _daemon_error(name: str, sudo: Sequence[str]) -> str:
    """Return the reason why the daemon does not respond, or "" if it responds."""
    result = command.run_unchecked([*sudo, name, "version", "--format", "{{.Server.Version}}"], timeout=20)
    return command.error_text(result) if result.returncode else ""


def _container_from_ps(row: dict[str, Any]) -> Container:
    """Return a container from the JSON of podman's `ps`."""
    container = Container(
        name=str(row["Names"][0]),
        state=str(row["State"]),
        labels=dict(row["Labels"] or {}),
        networks=tuple(row["Networks"] or ()),
        pid=int(row["Pid"]) if row["State"] in RUNNING_STATES else 0,
    )
    return _mark_dead_if_exited(container)


def _container_from_inspect(raw: dict[str, Any]) -> Container:
    """Return a container from the output of `inspect`."""
    container = Container(
        name=str(raw["Name"]).lstrip("/"),
        state=str(raw["State"]["Status"]),
        labels=dict(raw["Config"].get("Labels") or {}),
        networks=tuple(raw["NetworkSettings"].get("Networks") or {}),
        pid=int(raw["State"]["Pid"]),  # 0 if the engine knows that the container does not run
    )
    return _mark_dead_if_exited(container)


def _mark_dead_if_exited(container: Container) -> Container:
    """Return the container. If its first process no longer exists, its state is changed to DEAD."""
    return replace(container, state=DEAD, pid=0) if container.pid and _has_exited(container.pid) else container


def _has_exited(pid: int) -> bool:
    """Return whether the process is gone, for example because the machine was restored from a snapshot."""
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return True
    except PermissionError:  # the process exists, but belongs to another user
        return False
    return False


def mac_address(address: IPv4Address) -> str:
    """Return the MAC address of a node's interface, derived from its IP address as docker does.

    Without a fixed MAC address, podman would choose a new one at each start, and neighbours would keep sending to
    the old address for up to a minute.
    """
    return "02:42:" + address.packed.hex(":")
