"""Read the state of machines over SSH, in one round trip each. A machine is given as an ssh destination."""

import json
import shlex
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Interface, ip_interface
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.nodes.collect import Program, collect_all
from cluster_cli.operations.existing.inspection import source
from cluster_cli.topology.base import DEFAULT_USER

PROGRAMS = Path(__file__).parent / "on_node"
KEY_TYPES = ("rsa", "ecdsa", "ecdsa_sk", "ed25519", "ed25519_sk", "xmss", "dsa")
DEFAULT_KEYS = {f"~/.ssh/id_{kind}" for kind in KEY_TYPES}  # ssh tries them by itself


@dataclass(frozen=True)
class Machine:
    """A machine and what was read from it.

    Attributes:
        destination: The ssh destination that the user gave.
        ssh: The settings of the connection, as `ssh -G` prints them.
        configuration: The output of on_node/configuration.py.
        services: The output of operations/existing/on_node/services.py.
        databases: The output of operations/existing/on_node/databases.py.
        replication: The output of on_node/database.py.
    """

    destination: str
    ssh: Mapping[str, str]
    configuration: Mapping[str, Any]
    services: Mapping[str, Any]
    databases: Mapping[str, Any]
    replication: Mapping[str, Any]

    @property
    def name(self) -> str:
        """Return the machine's node name in the topology."""
        return str(self.configuration["name"]).lower()

    @property
    def addresses(self) -> list[tuple[str, IPv4Interface]]:
        """Return the machine's IPv4 addresses, each with the name of its interface."""
        rows = ((device, ip_interface(text)) for device, text in self.configuration["addresses"])
        return [(device, address) for device, address in rows if isinstance(address, IPv4Interface)]


def read(destinations: Sequence[str], ssh_config: Path | None = None) -> list[Machine]:
    """Read the machines at these destinations. Raises ClusterError if one of them cannot be read.

    If `ssh_config` is given, it is used instead of ~/.ssh/config.
    """
    options = ["-F", str(ssh_config)] if ssh_config else []
    known = {destination: settings(destination, options) for destination in dict.fromkeys(destinations)}
    programs = {
        "configuration": Program((PROGRAMS / "configuration.py").read_text()),
        "services": Program(source("services")),
        "databases": Program(source("databases")),
        "replication": Program((PROGRAMS / "database.py").read_text()),
    }
    # Only this user can read the directory, and its path is short enough for ssh's control sockets.
    with TemporaryDirectory(prefix="adopt") as sockets:
        hosts = [host(name, row, options, sockets) for name, row in known.items()]
        outcomes = collect_all((each, programs) for each in hosts)
        for each in hosts:
            subprocess.run(
                ["ssh", "-O", "exit", "-o", f"ControlPath={sockets}/%C", *options, *target(each)],
                capture_output=True,
                check=False,
            )
    refuse_failures(outcomes)
    return [
        Machine(name, known[name], *(json.loads(found[program].stdout) for program in programs))
        for name, found in outcomes.items()
    ]


def settings(destination: str, options: Sequence[str]) -> dict[str, str]:
    """Return the settings that ssh uses for a destination (ssh(1), option -G)."""
    done = subprocess.run(["ssh", *options, "-G", "--", destination], capture_output=True, text=True, check=False)
    if done.returncode:
        raise ClusterError(
            f"ssh does not accept the destination {destination}", why=done.stderr.strip(), code=Exit.USAGE
        )
    rows = (line.partition(" ") for line in done.stdout.splitlines())
    found: dict[str, str] = {}
    for name, _, value in rows:
        found.setdefault(name, value)  # of several `identityfile` lines, the first is the one that the user chose
    return found


def alias(destination: str) -> str:
    """Return the part of a destination that ssh looks up in its configuration."""
    rest = destination.removeprefix("ssh://").rpartition("@")[2]
    return (
        rest.rpartition(":")[0]
        if destination.startswith("ssh://") and rest[-1:].isdigit() and ":" in rest
        else rest
    )


def host(destination: str, known: Mapping[str, str], options: Sequence[str], sockets: str) -> Host:
    """Return a destination as a host for `collect`. The user's own known_hosts applies."""
    variables = {
        "ansible_host": alias(destination),
        "ansible_port": known["port"],
        "ansible_user": known["user"],
        "ansible_become": known["user"] != "root",
        "ansible_control_path_dir": sockets,
        "ansible_ssh_common_args": shlex.join([*options, "-o", "BatchMode=yes", "-o", "ConnectTimeout=10"]),
    }
    return Host(destination, alias(destination), (), variables)


def target(found: Host) -> list[str]:
    """Return the arguments of ssh that name a host."""
    return ["-p", found.vars["ansible_port"], "-l", found.vars["ansible_user"], found.vars["ansible_host"]]


def refuse_failures(outcomes: Mapping[str, Mapping[str, Any]]) -> None:
    """Raise ClusterError if one of the programs that read a machine failed."""
    for destination, found in outcomes.items():
        for program, outcome in found.items():
            if outcome.rc == 0:
                continue
            lines = outcome.stderr.strip().splitlines() or [f"exit code {outcome.rc}"]
            unknown = "Host key verification failed" in outcome.stderr
            hint = (
                f"check its host key: ssh {destination} true"
                if unknown
                else f"this must work: ssh {destination} sudo -n true"
            )
            raise ClusterError(
                f"nothing was written: the {program} of {destination} cannot be read",
                why=lines[-1],
                hint=hint,
                code=Exit.UNREACHABLE if outcome.rc == 255 else Exit.FAILED,
            )


def ssh_settings(machine: Machine, address: str) -> Iterator[tuple[str, Any]]:
    """Yield the SSH settings of a node that differ from the defaults. `address` is the node's IP address."""
    known = machine.ssh
    if known["user"] != DEFAULT_USER:
        yield "user", known["user"]
    if known["user"] == "root":
        yield "sudo", False
    if known["port"] != "22":
        yield "port", int(known["port"])
    own = [str(each.ip) for _, each in machine.addresses]  # includes virtual IPs, which can move away
    if known["hostname"] not in (address, machine.name, *own):
        yield "host", known["hostname"]
    if known["identityfile"] not in DEFAULT_KEYS:
        yield "key", known["identityfile"]
    if jump := known.get("proxyjump"):
        yield "jump", jump
