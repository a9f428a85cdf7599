"""Arguments and options that several commands share."""

import os
import re
from collections.abc import Callable, Iterable, Sequence
from functools import cached_property
from pathlib import Path
from typing import Any, TypeVar

import click
from click.core import ParameterSource

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.topology_file import FILE_NAME
from cluster_cli.commands.completion import files, node_names

Function = TypeVar("Function", bound=Callable[..., Any])
LAB = Path("inventories/lab")
VARIABLE = "CLUSTER_TOPOLOGY"
DEFAULT = f"Default: ${VARIABLE}, otherwise ./topology.yml, otherwise ./inventories/lab/topology.yml."
# Keys in `context.meta`: the value of the command's own -C, and the value of its group's -C.
FROM_OPTION, FROM_GROUP = f"{__name__}.option", f"{__name__}.noun"


class LazyChoice(click.Choice[str]):
    """A choice whose values are loaded on first use, so that `cluster --help` need not import them."""

    def __init__(self, load: Callable[[], Iterable[str]]) -> None:
        self.load, self.case_sensitive = load, True

    @cached_property
    def choices(self) -> Sequence[str]:  # type: ignore[override]
        """Return the values."""
        return tuple(self.load())


class StageChoice(LazyChoice):
    """The name of a stage, or of a playbook in the topology. `selected_stages` checks later that it exists."""

    def convert(self, value: Any, param: click.Parameter | None, ctx: click.Context | None) -> Any:
        """Return the name. Raises BadParameter if it is neither a stage nor a valid name for a playbook."""
        from cluster_cli.topology.fields import NAME

        is_other = isinstance(value, str) and re.fullmatch(NAME.form, value) and value != "lab"
        return value if is_other else super().convert(value, param, ctx)


class RenamedOption(click.Option):
    """An option with an old alias, which is listed last and kept for compatibility. The help omits that name."""

    def get_help_record(self, ctx: click.Context) -> tuple[str, str] | None:
        """Return the names and the description."""
        record = super().get_help_record(ctx)
        return record and (record[0].replace(f", {self.opts[-1]}", ""), record[1])


def stage_names() -> list[str]:
    """Return the names of all stages."""
    from cluster_cli.render.stages import STAGES

    return [stage.name for stage in STAGES]


def role_names() -> tuple[str, ...]:
    """Return the names of all roles."""
    from cluster_cli.render.stages import ROLES

    return ROLES


def releases() -> tuple[str, ...]:
    """Return the Debian releases of lab nodes."""
    from typing import get_args

    from cluster_cli.topology.model import Release

    return get_args(Release)


def default_cluster() -> Path:
    """Return the cluster that is used if none is named. Raises ClusterError if there is none."""
    for folder in (Path(), LAB):
        if (folder / FILE_NAME).is_file():
            return folder
    raise ClusterError(
        "no cluster is named, and there is no default",
        where=str(Path.cwd()),
        hint="name a directory with a topology.yml, or create one: cluster init shop --template lab",
        code=Exit.USAGE,
    )


def same_cluster(one: str, other: str) -> bool:
    """Return whether two paths mean the same cluster. A directory equals the topology.yml in it."""
    paths = (Path(path).resolve() for path in (one, other))
    return len({path.parent if path.name == FILE_NAME else path for path in paths}) == 1


def on_command_line(context: click.Context, parameter: click.Parameter) -> bool:
    """Return whether a parameter was given on the command line, and not in the environment."""
    return context.get_parameter_source(str(parameter.name)) is ParameterSource.COMMANDLINE


def named_cluster(context: click.Context, parameter: click.Parameter, value: str | None) -> str | None:
    """Return the named cluster: from the command line, from the options of a group, or from the environment.

    Raises UsageError if two different clusters are named.
    """
    argument, option = value if on_command_line(context, parameter) else None, context.meta.get(FROM_OPTION)
    if argument and option and not same_cluster(argument, option):
        raise click.UsageError(f"CLUSTER is {argument}, but --cluster is {option}; give only one", context)
    return argument or option or context.meta.get(FROM_GROUP) or value


def cluster_path(context: click.Context, parameter: click.Parameter, value: str | None) -> Path:
    """Return the path of the named or default cluster. This runs late, so that --help works without a cluster."""
    name = named_cluster(context, parameter, value)
    if name and (session := context.find_root().obj) and not same_cluster(name, os.environ.get(VARIABLE) or "."):
        session.cluster = name
    return Path(name) if name else default_cluster()


def cluster_path_if_any(context: click.Context, parameter: click.Parameter, value: str | None) -> Path | None:
    """Return the path of the named cluster, or None."""
    name = named_cluster(context, parameter, value)
    return Path(name) if name else None


def store_option(context: click.Context, _parameter: click.Parameter, value: str | None) -> None:
    """Store the value of -C, so that the callback of the argument CLUSTER, which runs later, can read it."""
    context.meta[FROM_OPTION] = value


def store_format(context: click.Context, _parameter: click.Parameter, value: str) -> str:
    """Tell the error printer whether the output format is JSON."""
    context.find_root().obj.json = value == "json"
    return value


def pass_to_subcommands(context: click.Context, cluster: str | None, output: str) -> None:
    """Pass the options of a command group to its subcommands. Without a subcommand, run its `list`."""
    group = context.command
    assert isinstance(group, click.Group)
    context.meta[FROM_GROUP] = cluster
    if output == "json":
        context.default_map = {name: {"output": output} for name in group.commands}
    if context.invoked_subcommand is None:
        context.invoke(
            group.commands["list"], cluster=Path(cluster) if cluster else default_cluster(), output=output
        )


def cluster_decorator(
    callback: Callable[..., Path | None], envvar: str | None = None
) -> Callable[[Function], Function]:
    """Return a decorator that takes the cluster as an argument or with -C."""
    argument = click.argument("cluster", required=False, callback=callback, envvar=envvar, shell_complete=files)
    option = click.option(
        "-C",
        "--cluster",
        "cluster_option",
        metavar="CLUSTER",
        shell_complete=files,
        callback=store_option,
        is_eager=True,
        expose_value=False,
        help=f"Same as the argument CLUSTER: a topology file, or a directory with a topology.yml. {DEFAULT}",
    )
    return lambda function: argument(option(function))


cluster_argument = cluster_decorator(cluster_path, VARIABLE)
cluster_argument_if_any = cluster_decorator(cluster_path_if_any)
cluster_option = click.option(
    "-C",
    "--cluster",
    callback=cluster_path,
    envvar=VARIABLE,
    metavar="CLUSTER",
    shell_complete=files,
    help=f"A topology file, or a directory with a topology.yml. {DEFAULT}",
)
group_cluster_option = click.option(
    "-C",
    "--cluster",
    envvar=VARIABLE,
    metavar="CLUSTER",
    help=f"A topology file, or a directory with a topology.yml. {DEFAULT}",
)


def output_as(scripts: str) -> Callable[[Function], Function]:
    """Return the option -o.

    Args:
        scripts: The description of the JSON output, for the help text.
    """
    return click.option(
        "-o",
        "--output",
        type=click.Choice(["table", "json"]),
        default="table",
        callback=store_format,
        is_eager=True,
        help=f"Output format: `table`, or `json` for scripts ({scripts}).",
    )


output_option = output_as("one JSON document on stdout")
node_option = click.option(
    "-n",
    "--node",
    "nodes",
    metavar="NODE",
    multiple=True,
    help="Only this node. Can be repeated.",
    shell_complete=node_names,
)
node_argument = click.argument("node", shell_complete=node_names)
full_option = click.option(
    "--full",
    is_flag=True,
    help="Run every Ansible role on every node. Default: skip a role if neither its settings nor the state of "
    "the node have changed since the last successful `up`.",
)
plain_option = click.option("--plain", is_flag=True, help="Print plain progress lines, even on a terminal.")
yes_option = click.option("-y", "--yes", is_flag=True, help="Do not ask for confirmation.")


def detail_option(function: Function) -> Function:
    """Add the options -v and -q. If both are given, the last one wins. The value is passed as `detail`."""
    verbose = click.option(
        "-v", "--verbose", "detail", flag_value="verbose", help="Also print every change and every check."
    )
    quiet = click.option("-q", "--quiet", "detail", flag_value="quiet", help="Print only problems and the result.")
    return verbose(quiet(function))
