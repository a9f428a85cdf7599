"""Run many commands on a node in one round trip, with low priority (nice)."""

import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from cluster_cli.base.node_programs import sent_call
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.host import Host
from cluster_cli.nodes import sessions, ssh

COMMAND_SECONDS = 60
UNREACHABLE_CODE = 255  # every command on an unreachable node gets this exit code, which SSH also uses


@dataclass(frozen=True)
class Program:
    """A Python program for a node, with its arguments. It cannot rely on third-party packages."""

    source: str
    arguments: tuple[str, ...] = ()


Command = str | Program  # a string is a shell command


def collect(
    host: Host, commands: Mapping[str, Command], *, timeout: float = 90, connect_seconds: int = 10
) -> dict[str, Outcome]:
    """Run commands as root on a node, in parallel. Return the outcomes by name. Identical commands run once.

    If the node is unreachable, every command has exit code 255 and SSH's error message.

    Args:
        timeout: The time limit for the whole round trip, in seconds.
        connect_seconds: The time limit for opening the connection.
    """
    if not commands:
        return {}
    first_names: dict[Command, str] = {}
    for name, command in commands.items():
        first_names.setdefault(command, name)
    result = sessions.run(
        host,
        build_script(
            {name: command for command, name in first_names.items()}, min(COMMAND_SECONDS, int(timeout * 2 / 3))
        ),
        timeout=timeout,
        options=[f"ConnectTimeout={connect_seconds}"],
    )
    if result.rc != 0:
        unreachable = Outcome(UNREACHABLE_CODE, "", result.err.strip() or "the node did not answer")
        return dict.fromkeys(commands, unreachable)
    outcomes = {name: Outcome(*row) for name, row in json.loads(result.out).items()}
    return {name: outcomes[first_names[command]] for name, command in commands.items()}


def build_script(commands: Mapping[str, Command], seconds: int) -> str:
    """Return a Python program that runs these commands on a node.

    Args:
        seconds: The time limit of each command. It must be shorter than the timeout of the round trip. Otherwise,
            commands would keep running after the caller has stopped waiting, and would pile up on a busy node.
    """
    request = {
        "commands": {name: command for name, command in commands.items() if isinstance(command, str)},
        "programs": {
            name: [command.source, *command.arguments]
            for name, command in commands.items()
            if isinstance(command, Program)
        },
        "seconds": seconds,
    }
    return sent_call("sent.collector", "main", request)


def collect_all(
    work: Iterable[tuple[Host, Mapping[str, Command]]], *, timeout: float = 90, connect_seconds: int = 10
) -> dict[str, dict[str, Outcome]]:
    """Run `collect` on many nodes in parallel. Return the outcomes as {node: {command name: outcome}}."""
    pairs = {host.name: (host, commands) for host, commands in work}
    return ssh.on_all(
        (host for host, _ in pairs.values()),
        lambda host: collect(*pairs[host.name], timeout=timeout, connect_seconds=connect_seconds),
    )
