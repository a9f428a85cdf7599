"""Call the container engine, podman or docker, with time limits."""

import json
import os
from collections.abc import Sequence
from dataclasses import dataclass, replace
from ipaddress import IPv4Address
from pathlib import Path
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.lab import command, host
from cluster_cli.lab.command import Done
from cluster_cli.lab.engine_differences import DIALECTS, Dialect, node_flags
from cluster_cli.lab.runtime import working_runtime

NEEDS_ROOT = (
    "a lab needs a network bridge that this machine can reach (for VRRP and SSH), which rootless {name} "
    "does not have"
)


SUBNETS = "{{range .IPAM.Config}}{{.Subnet}} {{end}}"  # template of docker's `network inspect`
RUNNING = ("running", "paused")
DEAD = "dead"  # a container that the engine reports as running, but that has no processes; it can only be removed
ATTEMPTS = 5  # how often `inspect` is tried, because other processes may remove the objects meanwhile
# Eight times the usual share of processor time. If keepalived pauses for 0.3 s, another node takes its address.
URGENT = "--cpu-shares=8192"
PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
NetworkAddresses = Sequence[
    tuple[str, IPv4Address]
]  # the engine's names of a container's networks, with its addresses


@dataclass(frozen=True)
class Container:
    """A container as the engine reports it.

    Attributes:
        state: The state that the engine reports (running, exited, paused, created), or DEAD.
        pid: The ID of the container's first process; 0 if it has none.
    """

    name: str
    state: str
    labels: dict[str, str]
    networks: tuple[str, ...]
    pid: int = 0

    @property
    def running(self) -> bool:
        """Whether the container's processes exist; also True for a paused container."""
        return self.state in RUNNING


class Engine:
    """Calls one engine, with the privileges that it needs."""

    def __init__(self, dialect: Dialect, *, sudo: Sequence[str] = (), runtime: str = "") -> None:
        self.dialect, self.sudo, self.runtime = dialect, tuple(sudo), runtime

    @classmethod
    def detect(cls, name: str) -> "Engine":
        """Return the engine of that name, ready to run nodes.

        Raises ClusterError if it is missing, if its daemon does not answer, if it cannot be run as root, or if no
        OCI runtime works.
        """
        dialect = DIALECTS[name]
        if not host.program_path(name):
            raise ClusterError(
                f"{name} is not installed", where="this machine", why="no such program", hint=dialect.install
            )
        sudo = _privilege_prefix(dialect)
        return cls(dialect, sudo=sudo, runtime=working_runtime(dialect, [*sudo, name]))

    @property
    def name(self) -> str:
        """The name of the engine: podman or docker."""
        return self.dialect.name

    def argv(self, *args: str) -> list[str]:
        """Return the command line for a call of the engine."""
        runtime = ["--runtime", self.runtime] if self.runtime else []
        return [*self.sudo, self.name, *runtime, *args]

    def run(self, *args: str, timeout: float = 60, stdin: str | None = None, hint: str = "") -> str:
        """Call the engine and return its standard output. Raises ClusterError with the engine's error."""
        return command.run(self.argv(*args), timeout=timeout, stdin=stdin, hint=hint)

    def attempt(self, *args: str, timeout: float = 60, stdin: str | None = None) -> Done:
        """Call the engine and return the result, whatever its exit code."""
        return command.run_unchecked(self.argv(*args), timeout=timeout, stdin=stdin)

    def exec(
        self, container: str, argv: Sequence[str], *, stdin: str | None = None, timeout: float = 60, pid: int = 0
    ) -> Done:
        """Run a program as root in a running container, and return the result.

        Args:
            pid: The container's first process, if known. The program then runs through nsenter, which takes a
                tenth of the time of the engine's exec.
        """
        if pid and (self.sudo or os.geteuid() == 0) and host.program_path("nsenter"):
            inside = [*self.sudo, "nsenter", f"--target={pid}", "--all", "env", "--ignore-environment", PATH]
            return command.run_unchecked([*inside, *argv], timeout=timeout, stdin=stdin)
        flags = [] if stdin is None else ["--interactive"]
        return self.attempt("exec", *flags, container, *argv, stdin=stdin, timeout=timeout)

    def node_flags(self, *, unified: bool = False, urgent: bool = False) -> list[str]:
        """Return the options of `run` for a node on this host.

        Args:
            unified: Whether its systemd needs cgroup v2.
            urgent: Whether it must get a processor quickly on a busy host.
        """
        fuse = Path("/dev/fuse").exists()
        flags = node_flags(self.dialect, host.cgroup_layout(), host.ulimits(), fuse=fuse, unified=unified)
        flags += [URGENT] if urgent and host.can_weigh_processes() else []
        return [*flags, *(self.dialect.own_share_flags if host.schedules_by_session() else ())]

    def run_node(self, name: str, networks: NetworkAddresses, words: Sequence[str], hint: str) -> None:
        """Create and start a container on these networks. `words` are the rest of the engine's command line."""
        (first, address), *others = networks
        if not others:
            flags = ("--network", first, "--ip", str(address), "--mac-address", hardware_address(address))
            self.run("run", "--detach", *flags, *words, timeout=120, hint=hint)
        elif self.dialect.multiple_networks:
            joined = (
                f"{bridge}:ip={at},mac={hardware_address(at)},interface_name=eth{i}"
                for i, (bridge, at) in enumerate(networks)
            )
            network_flags = [word for network in joined for word in ("--network", network)]
            self.run("run", "--detach", *network_flags, *words, timeout=120, hint=hint)
        else:
            self.run("create", "--network", first, "--ip", str(address), *words, timeout=120, hint=hint)
            for bridge, at in others:
                self.run("network", "connect", "--ip", str(at), bridge, name, hint=hint)
            self.run("start", name, timeout=120, hint=hint)

    def containers(self, label: str) -> list[Container]:
        """Return all containers with this label (key or key=value), including dead ones."""
        if self.dialect.full_listing:
            listed = self.run("ps", "--all", "--format", "json", "--filter", f"label={label}")
            return [_listed_container(each) for each in json.loads(listed or "[]")]
        listing = ("ps", "--all", "--quiet", "--filter", f"label={label}")
        raw = self._inspect(listing, ("inspect", "--type", "container"))
        return [_container(each) for each in json.loads(raw or "[]")]

    def remove(self, containers: Sequence[str]) -> None:
        """Remove containers, running or not, with their anonymous volumes. Missing ones are ignored."""
        if containers:
            self.run("rm", "--force", "--volumes", *self._at_once(), *containers, timeout=120)

    def networks(self, label: str = "") -> dict[str, list[str]]:
        """Return the engine's networks (with this label) and their subnets."""
        if self.dialect.full_listing:
            only = ["--filter", f"label={label}"] if label else []
            rows = json.loads(self.run("network", "ls", "--format", "json", *only) or "[]")
            return {row["name"]: [subnet["subnet"] for subnet in row.get("subnets") or ()] for row in rows}
        lines = self._inspect_networks(label, "{{.Name}} " + SUBNETS).splitlines()
        return {words[0]: words[1:] for words in (line.split() for line in lines) if words}

    def network_labels(self, label: str) -> set[str]:
        """Return the values of a label on the networks that have it."""
        return set(self._inspect_networks(label, f'{{{{index .Labels "{label}"}}}}').split())

    def _inspect_networks(self, label: str, template: str) -> str:
        only = ["--filter", f"label={label}"] if label else []
        listing = ("network", "ls", "--format", "{{.Name}}", *only)
        return self._inspect(listing, ("network", "inspect", "--format", template))

    def _inspect(self, listing: Sequence[str], inspect: Sequence[str]) -> str:
        """Return the output of `inspect` for all objects in a listing; "" if there are none.

        If another process removes an object between the two calls, `inspect` fails as a whole. The objects are
        then listed again.
        """
        for _ in range(ATTEMPTS):
            names = self.run(*listing).split()
            if not names:
                return ""
            inspected = self.attempt(*inspect, *names)
            if inspected.returncode == 0:
                return inspected.stdout
        raise ClusterError(f"{self.name} inspect failed", why=command.error_text(inspected))

    def has_image(self, reference: str) -> bool:
        """Return whether the engine has the image."""
        return self.attempt("image", "inspect", "--format", "{{.Id}}", reference).returncode == 0

    def _at_once(self) -> list[str]:
        """Return the option that keeps podman from waiting ten seconds for systemd to stop. Docker needs none."""
        return [] if self.dialect.daemon else ["--time", "0"]


def sudo_prefix() -> tuple[str, ...] | None:
    """Return the prefix to run a command as root: empty for root, else `sudo -n`. Return None if sudo fails."""
    if os.geteuid() == 0:
        return ()
    if host.program_path("sudo") and command.run_unchecked(["sudo", "-n", "true"], timeout=10).returncode == 0:
        return ("sudo", "-n")
    return None


def _privilege_prefix(dialect: Dialect) -> tuple[str, ...]:
    """Return the prefix with which the engine can be called. Raises ClusterError if there is none."""
    if dialect.daemon and not (refusal := _daemon_refusal(dialect.name, ())):
        return ()
    sudo = sudo_prefix()
    if dialect.daemon:
        if not sudo or (refusal := _daemon_refusal(dialect.name, sudo)):
            raise ClusterError(
                f"the {dialect.name} daemon does not answer",
                where="this machine",
                why=refusal,
                hint=dialect.install,
            )
        return sudo
    if sudo is None:
        raise ClusterError(
            f"{dialect.name} cannot be run as root here",
            where="this machine",
            why=NEEDS_ROOT.format(name=dialect.name),
            hint="run as root, or allow this user sudo without a password",
        )
    return sudo


def _daemon_refusal(name: str, sudo: Sequence[str]) -> str:
    """Return why the daemon does not answer; "" if it does."""
    done = command.run_unchecked([*sudo, name, "version", "--format", "{{.Server.Version}}"], timeout=20)
    return command.error_text(done) if done.returncode else ""


def _listed_container(row: dict[str, Any]) -> Container:
    """Return a container from the JSON of podman's `ps`."""
    container = Container(
        name=str(row["Names"][0]),
        state=str(row["State"]),
        labels=dict(row["Labels"] or {}),
        networks=tuple(row["Networks"] or ()),
        pid=int(row["Pid"]) if row["State"] in RUNNING else 0,
    )
    return _dead_if_ended(container)


def _container(raw: dict[str, Any]) -> Container:
    """Return a container from the output of `inspect`."""
    container = Container(
        name=str(raw["Name"]).lstrip("/"),
        state=str(raw["State"]["Status"]),
        labels=dict(raw["Config"].get("Labels") or {}),
        networks=tuple(raw["NetworkSettings"].get("Networks") or {}),
        pid=int(raw["State"]["Pid"]),  # 0 if the engine knows that the container does not run
    )
    return _dead_if_ended(container)


def _dead_if_ended(container: Container) -> Container:
    """Return the container with the state DEAD if its first process no longer exists."""
    return replace(container, state=DEAD, pid=0) if container.pid and _has_ended(container.pid) else container


def _has_ended(pid: int) -> bool:
    """Return whether no process has this id, for example after the machine was restored from a snapshot."""
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return True
    except PermissionError:  # it belongs to another user
        return False
    return False


def hardware_address(address: IPv4Address) -> str:
    """Return the MAC address of a node's interface, derived from its IP address as docker does.

    Otherwise podman would choose a new MAC address at each start, and neighbours would keep sending to the old one
    for up to a minute.
    """
    return "02:42:" + address.packed.hex(":")
