"""Read the state of machines over SSH, in one round trip per machine. Machines are given as ssh destinations."""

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
from cluster_cli.base.node_programs import sent_script
from cluster_cli.contract.host import Host
from cluster_cli.nodes.collect import Program, collect_all
from cluster_cli.operations.existing.inspection import probe_source
from cluster_cli.topology.base import DEFAULT_USER

KEY_TYPES = ("rsa", "ecdsa", "ecdsa_sk", "ed25519", "ed25519_sk", "xmss", "dsa")
DEFAULT_KEYS = {f"~/.ssh/id_{kind}" for kind in KEY_TYPES}  # ssh tries these keys by default


@dataclass(frozen=True)
class Machine:
    """A machine and what was read from it.

    Attributes:
        destination: The ssh destination that the user gave.
        ssh: The settings of the connection, as `ssh -G` prints them.
        configuration: The output of sent/adopt/configuration.py.
        services: The output of sent/existing/services.py.
        databases: The output of sent/existing/databases.py.
        replication: The output of sent/adopt/database.py.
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


def read_machines(destinations: Sequence[str], ssh_config: Path | None = None) -> list[Machine]:
    """Read the machines at these destinations. Raises ClusterError if one of them cannot be read.

    If `ssh_config` is given, it is used instead of ~/.ssh/config.
    """
    options = ["-F", str(ssh_config)] if ssh_config else []
    ssh_configs = {
        destination: resolve_ssh_config(destination, options) for destination in dict.fromkeys(destinations)
    }
    programs = {
        "configuration": Program(sent_script("sent.adopt.configuration")),
        "services": Program(probe_source("services")),
        "databases": Program(probe_source("databases")),
        "replication": Program(sent_script("sent.adopt.database")),
    }
    # Only this user can read the directory, and its path is short enough for ssh's control sockets.
    with TemporaryDirectory(prefix="adopt") as socket_dir:
        hosts = [make_host(name, config, options, socket_dir) for name, config in ssh_configs.items()]
        outcomes = collect_all((machine, programs) for machine in hosts)
        for machine in hosts:
            subprocess.run(
                ["ssh", "-O", "exit", "-o", f"ControlPath={socket_dir}/%C", *options, *ssh_target_args(machine)],
                capture_output=True,
                check=False,
            )
    raise_on_failure(outcomes)
    return [
        Machine(name, ssh_configs[name], *(json.loads(results[program].stdout) for program in programs))
        for name, results in outcomes.items()
    ]


def resolve_ssh_config(destination: str, options: Sequence[str]) -> dict[str, str]:
    """Return the settings that ssh uses for a destination (ssh(1), option -G)."""
    process = subprocess.run(
        ["ssh", *options, "-G", "--", destination], capture_output=True, text=True, errors="replace", check=False
    )
    if process.returncode:
        raise ClusterError(
            f"ssh does not accept the destination {destination}", why=process.stderr.strip(), code=Exit.USAGE
        )
    rows = (line.partition(" ") for line in process.stdout.splitlines())
    config: dict[str, str] = {}
    for name, _, value in rows:
        # ssh prints `identityfile` once per key. Keep the first value, which is the key that the user chose.
        config.setdefault(name, value)
    return config


def host_alias(destination: str) -> str:
    """Return the part of a destination that ssh looks up in its configuration."""
    rest = destination.removeprefix("ssh://").rpartition("@")[2]
    return (
        rest.rpartition(":")[0]
        if destination.startswith("ssh://") and rest[-1:].isdigit() and ":" in rest
        else rest
    )


def make_host(destination: str, config: Mapping[str, str], options: Sequence[str], socket_dir: str) -> Host:
    """Return the `Host` that `collect_all` needs for a destination. The user's own known_hosts file is used."""
    variables = {
        "ansible_host": host_alias(destination),
        "ansible_port": config["port"],
        "ansible_user": config["user"],
        "ansible_become": config["user"] != "root",
        "ansible_control_path_dir": socket_dir,
        "ansible_ssh_common_args": shlex.join([*options, "-o", "BatchMode=yes", "-o", "ConnectTimeout=10"]),
    }
    return Host(destination, host_alias(destination), (), variables)


def ssh_target_args(machine: Host) -> list[str]:
    """Return the ssh arguments that select a host: its port, user and name."""
    return ["-p", machine.vars["ansible_port"], "-l", machine.vars["ansible_user"], machine.vars["ansible_host"]]


def raise_on_failure(outcomes: Mapping[str, Mapping[str, Any]]) -> None:
    """Raise ClusterError if one of the programs that read a machine failed."""
    for destination, results in outcomes.items():
        for program, outcome in results.items():
            if outcome.rc == 0:
                continue
            lines = outcome.stderr.strip().splitlines() or [f"exit code {outcome.rc}"]
            is_unknown_key = "Host key verification failed" in outcome.stderr
            hint = (
                f"check its host key: ssh {destination} true"
                if is_unknown_key
                else f"make sure that this command works: ssh {destination} sudo -n true"
            )
            raise ClusterError(
                f"nothing was written: the {program} of {destination} cannot be read",
                why=lines[-1],
                hint=hint,
                code=Exit.UNREACHABLE if outcome.rc == 255 else Exit.FAILED,
            )


def ssh_settings(machine: Machine, address: str) -> Iterator[tuple[str, Any]]:
    """Yield those of a node's SSH settings that differ from the defaults. `address` is the node's IP address."""
    config = machine.ssh
    if config["user"] != DEFAULT_USER:
        yield "user", config["user"]
    if config["user"] == "root":
        yield "sudo", False
    if config["port"] != "22":
        yield "port", int(config["port"])
    # Set `host` only if the user did not connect by the machine's name or one of its addresses. This also keeps a
    # virtual IP out of `host`, which matters because a virtual IP can move to another node.
    local_ips = [str(interface.ip) for _, interface in machine.addresses]
    if config["hostname"] not in (address, machine.name, *local_ips):
        yield "host", config["hostname"]
    if config["identityfile"] not in DEFAULT_KEYS:
        yield "key", config["identityfile"]
    if jump := config.get("proxyjump"):
        yield "jump", jump
