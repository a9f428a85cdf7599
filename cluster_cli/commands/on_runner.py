"""Hand a command to a runner if the cluster has runners. Every command loads this module, so it imports little."""

import os
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.topology_file import FILE_NAME

if TYPE_CHECKING:
    from cluster_cli.render.workspace import Workspace

ARGUMENTS_KEY = f"{__name__}.arguments"  # in `context.meta`: the words of the command line
LOOKING = ("status", "logs", "alerts", "backups", "certs list", "site writes")  # they take no lock
REPEATABLE = (
    "up",
    "plan",
    "verify",
    "upgrade",
    "backup run",
    "backup verify",
    "certs renew",
)  # another runner may start them again
SINGLE = (
    *("down", "exec", "trust", "node", "disk", "drill", "switchover", "failover", "rejoin", "recover", "restore"),
    *("site switch", "site promote", "site rejoin"),
)
OUTPUT_OPTIONS = ("junit",)  # they name a file that the command writes


def with_runners(verb: str, command: click.Command) -> click.Command:
    """Return the command, after making it and its subcommands use a cluster's runners."""
    is_listed = verb in (*LOOKING, *REPEATABLE, *SINGLE)
    if isinstance(command, click.Group):
        for name, subcommand in command.commands.items():
            with_runners(verb if is_listed else f"{verb} {name}", subcommand)
    elif is_listed and command.callback and not isinstance(command.callback, Callback):
        command.callback = Callback(verb, command.callback)
    return command


@dataclass(frozen=True)
class Callback:
    """The function of a command, which runs here or on a runner."""

    verb: str
    here: Callable[..., Any]

    def __call__(self, **parameters: Any) -> Any:
        """Run the command."""
        context = click.get_current_context()
        cluster = parameters.get("cluster")
        is_local = ARGUMENTS_KEY not in context.meta or context.find_root().obj.remote
        if is_local or not isinstance(cluster, Path) or not (workspace := workspace_with_runners(cluster)):
            return self.here(**parameters)
        return context.exit(hand_over(self.verb, workspace, context, parameters))


def workspace_with_runners(cluster: Path) -> "Workspace | None":
    """Return the cluster's workspace if it has runners. Most topologies need not be parsed to tell."""
    try:
        text = (cluster / FILE_NAME if cluster.is_dir() else cluster).read_bytes()
    except (OSError, ValueError):
        return None  # the command reports this
    if b"runners" not in text and b"extends" not in text:
        return None
    from cluster_cli.render.workspace import Workspace

    workspace = Workspace.open(cluster)
    return workspace if workspace.topology.runners else None


def hand_over(verb: str, workspace: "Workspace", context: click.Context, parameters: dict[str, Any]) -> int:
    """Run the command on a runner, and return its exit code."""
    from cluster_cli.operations.runners.job import carry_out
    from cluster_cli.operations.runners.payload import Command

    refuse_local_options(context, parameters)
    command = Command(
        verb=verb,
        arguments=context.meta[ARGUMENTS_KEY],
        only_looks=verb in LOOKING,
        is_repeatable=verb not in SINGLE,
        outputs=[str(parameters[name].absolute()) for name in OUTPUT_OPTIONS if parameters.get(name)],
        terminals=[name for name in ("stdout", "stderr") if (stream := getattr(sys, name)) and stream.isatty()],
        columns=terminal_width(),
    )
    return carry_out(workspace, command, write)


def refuse_local_options(context: click.Context, parameters: dict[str, Any]) -> None:
    """Raise ClusterError (exit 2) for an option that reads a file of this machine."""
    for option in context.command.params:
        value = parameters.get(str(option.name))
        if isinstance(value, Path) and option.name not in ("cluster", *OUTPUT_OPTIONS):
            raise ClusterError(
                f"{max(option.opts, key=len)} does not work through a runner",
                why="it names a file of this machine",
                hint="run the command without this option",
                code=Exit.USAGE,
            )


def terminal_width() -> int:
    """Return the width of the terminal of standard output, or 0 if there is none."""
    try:
        return os.get_terminal_size().columns
    except OSError:
        return 0


def write(stream: str, text: str) -> None:
    """Print what the command printed on the runner."""
    click.echo(text, nl=False, err=stream == "stderr", color=True)
