"""Define the arguments and options that several commands share."""

import os
import re
from collections.abc import Callable, Iterable, Sequence
from functools import cached_property
from pathlib import Path
from typing import Any

import click
from click.core import ParameterSource

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.topology_file import FILE_NAME
from cluster_cli.commands.completion import file_paths, node_names

LAB_DIRECTORY = Path("inventories/lab")
CLUSTER_ENV_VAR = "CLUSTER_TOPOLOGY"
RESTORE = "--restore-from"  # with this option, CLUSTER is a new directory, even if a cluster of its name is known
CLUSTER_HELP = "topology file, a directory with a topology.yml, or a name from `cluster list`."
DEFAULT_HELP = f"Default: ${CLUSTER_ENV_VAR}, otherwise ./topology.yml, otherwise ./inventories/lab/topology.yml."
# Keys in `context.meta`. OPTION_KEY stores the value of -C that was given to a command. GROUP_KEY stores the value
# of -C that was given to a command group, as in `cluster certs -C shop list`.
OPTION_KEY, GROUP_KEY = f"{__name__}.option", f"{__name__}.noun"


class LazyChoice(click.Choice[str]):
    """A choice whose values are loaded on first use, so that `cluster --help` avoids importing their modules."""

    def __init__(self, load: Callable[[], Iterable[str]]) -> None:
        self.load, self.case_sensitive = load, True

    @cached_property
    def choices(self) -> Sequence[str]:  # type: ignore[override]
        """Return the values."""
        return tuple(self.load())


class StageChoice(LazyChoice):
    """The name of a stage (a step of `cluster up`), or of a playbook in the topology.

    This class accepts any well-formed playbook name. `selected_stages` later rejects names that do not exist.
    """

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        """Return the name. Raises BadParameter if it is neither a stage nor a valid name for a playbook."""
        from cluster_cli.topology.fields import NAME

        is_valid_name = isinstance(value, str) and re.fullmatch(NAME.regex, value) and value != "lab"
        return value if is_valid_name else super().convert(value, param, ctx)


def stage_names() -> list[str]:
    """Return the names of all stages."""
    from cluster_cli.render.stages import STAGES

    return [stage.name for stage in STAGES]


def role_names() -> tuple[str, ...]:
    """Return the names of all roles."""
    from cluster_cli.render.stages import ROLES

    return ROLES


def release_names() -> tuple[str, ...]:
    """Return the releases that nodes can run."""
    from cluster_cli.platforms import PLATFORMS

    return tuple(PLATFORMS)


def default_cluster() -> Path:
    """Return the cluster to use if the user names no cluster. Raises ClusterError if there is no default."""
    for folder in (Path(), LAB_DIRECTORY):
        if (folder / FILE_NAME).is_file():
            return folder
    raise ClusterError(
        "no cluster was given, and no default topology.yml was found",
        where=str(Path.cwd()),
        hint="name a directory with a topology.yml, or create one: cluster init shop --template lab",
        code=Exit.USAGE,
    )


def locate_cluster(name: str) -> Path:
    """Return the path that CLUSTER stands for. A file or directory wins over a known cluster of that name."""
    if os.path.lexists(name) or not re.fullmatch("[a-z0-9-]{1,40}", name):
        return Path(name)
    from cluster_cli.operations.clusters import known_topology

    return known_topology(name) or Path(name)


def is_same_cluster(first: str | Path, second: str | Path) -> bool:
    """Return whether two paths refer to the same cluster. A directory stands for the topology.yml in it."""
    paths = (Path(path).resolve() for path in (first, second))
    return len({path.parent if path.name == FILE_NAME else path for path in paths}) == 1


def is_on_command_line(context: click.Context, parameter: click.Parameter) -> bool:
    """Return whether a parameter was given on the command line, and not in the environment."""
    return context.get_parameter_source(str(parameter.name)) is ParameterSource.COMMANDLINE


def named_cluster(context: click.Context, parameter: click.Parameter, value: str | None) -> str | None:
    """Return the cluster that the user named.

    A cluster that was given to the command itself has the highest priority. Next comes the option -C of the
    command group, and then the environment variable.

    Raises UsageError if the argument CLUSTER and the option -C name different clusters.
    """
    argument, option = value if is_on_command_line(context, parameter) else None, context.meta.get(OPTION_KEY)
    if argument and option and not is_same_cluster(locate_cluster(argument), locate_cluster(option)):
        raise click.UsageError(f"CLUSTER is {argument}, but --cluster is {option}; give only one", context)
    return argument or option or context.meta.get(GROUP_KEY) or value


def cluster_path(context: click.Context, parameter: click.Parameter, value: str | None) -> Path:
    """Return the path of the named cluster, or of the default cluster.

    click handles --help before it runs this callback, so --help works without a cluster.
    """
    name = named_cluster(context, parameter, value)
    if (
        name
        and (session := context.find_root().obj)
        and not is_same_cluster(name, os.environ.get(CLUSTER_ENV_VAR) or ".")
    ):
        session.cluster = name
    if name and any(context.params.get(str(item.name)) for item in context.command.params if RESTORE in item.opts):
        return Path(name)
    return locate_cluster(name) if name else default_cluster()


def optional_cluster_path(context: click.Context, parameter: click.Parameter, value: str | None) -> Path | None:
    """Return the path of the named cluster, or None."""
    name = named_cluster(context, parameter, value)
    return locate_cluster(name) if name else None


def store_cluster_option(context: click.Context, _parameter: click.Parameter, value: str | None) -> None:
    """Store the value of -C. The callback of the argument CLUSTER runs later and reads this value."""
    context.meta[OPTION_KEY] = value


def store_format(context: click.Context, _parameter: click.Parameter, value: str) -> str:
    """Tell the error printer whether the output format is JSON."""
    context.find_root().obj.json = value == "json"
    return value


def store_plain(context: click.Context, _parameter: click.Parameter, value: bool) -> None:
    """Tell the progress display whether to write plain lines."""
    context.find_root().obj.plain = value


def pass_to_subcommands(context: click.Context, cluster: str | None, output: str) -> None:
    """Pass the options of a command group to its subcommands. If no subcommand was given, run `list`."""
    group = context.command
    assert isinstance(group, click.Group)
    context.meta[GROUP_KEY] = cluster
    if output == "json":
        context.default_map = {name: {"output": output} for name in group.commands}
    if context.invoked_subcommand is None:
        path = locate_cluster(cluster) if cluster else default_cluster()
        context.invoke(group.commands["list"], cluster=path, output=output)


def cluster_decorator[Function: Callable[..., Any]](
    callback: Callable[..., Path | None], envvar: str | None = None
) -> Callable[[Function], Function]:
    """Return a decorator that makes a command accept the cluster as an argument or with -C."""
    argument = click.argument(
        "cluster", required=False, callback=callback, envvar=envvar, shell_complete=file_paths
    )
    option = click.option(
        "-C",
        "--cluster",
        "cluster_option",
        metavar="CLUSTER",
        shell_complete=file_paths,
        callback=store_cluster_option,
        is_eager=True,
        expose_value=False,
        help=f"Same as the argument CLUSTER: a {CLUSTER_HELP} {DEFAULT_HELP}",
    )
    return lambda function: argument(option(function))


cluster_argument = cluster_decorator(cluster_path, CLUSTER_ENV_VAR)
optional_cluster_argument = cluster_decorator(optional_cluster_path)
cluster_option = click.option(
    "-C",
    "--cluster",
    callback=cluster_path,
    envvar=CLUSTER_ENV_VAR,
    metavar="CLUSTER",
    shell_complete=file_paths,
    help=f"A {CLUSTER_HELP} {DEFAULT_HELP}",
)
group_cluster_option = click.option(
    "-C",
    "--cluster",
    envvar=CLUSTER_ENV_VAR,
    metavar="CLUSTER",
    help=f"A {CLUSTER_HELP} {DEFAULT_HELP}",
)


def make_output_option[Function: Callable[..., Any]](json_description: str) -> Callable[[Function], Function]:
    """Return the option -o.

    Args:
        json_description: The description of the JSON output, for the help text.
    """
    return click.option(
        "-o",
        "--output",
        type=click.Choice(["table", "json"]),
        default="table",
        callback=store_format,
        is_eager=True,
        help=f"Output format: `table`, or `json` for scripts ({json_description}).",
    )


output_option = make_output_option("one JSON document on stdout")
node_option = click.option(
    "-n",
    "--node",
    "nodes",
    metavar="NODE",
    multiple=True,
    help="Limit the command to this node. Can be repeated.",
    shell_complete=node_names,
)
node_argument = click.argument("node", shell_complete=node_names)
full_option = click.option(
    "--full",
    is_flag=True,
    help="Run every Ansible role on every node. By default, a role is skipped on a node if the role's settings "
    "and the node's state are unchanged since the last successful `cluster up`.",
)
plain_option = click.option(
    "--plain",
    is_flag=True,
    expose_value=False,
    callback=store_plain,
    help="Show progress as plain lines, even on a terminal.",
)
yes_option = click.option("-y", "--yes", is_flag=True, help="Do not ask for confirmation.")


def detail_option[Function: Callable[..., Any]](function: Function) -> Function:
    """Add the options -v and -q, which set the parameter `detail`. If both are given, the last one wins."""
    verbose = click.option(
        "-v", "--verbose", "detail", flag_value="verbose", help="Also print every change and every check."
    )
    quiet = click.option("-q", "--quiet", "detail", flag_value="quiet", help="Print only problems and the result.")
    return verbose(quiet(function))
