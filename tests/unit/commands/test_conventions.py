"""All commands name a cluster in the same way, and spell the same option alike."""

import re
from collections.abc import Iterator
from importlib.metadata import version

import click
import pytest

from cluster_cli import __version__
from cluster_cli.commands.main import cluster
from cluster_cli.commands.on_runner import Callback
from cluster_cli.topology.templates import template_names


def leaves(group: click.Group, prefix: str = "") -> Iterator[tuple[str, click.Command]]:
    """Yield each command that has no subcommands, with its words."""
    context = click.Context(group)
    for name in group.list_commands(context):
        command = group.get_command(context, name)
        assert command
        if isinstance(command, click.Group):
            yield from leaves(command, f"{prefix}{name} ")
        else:
            yield prefix + name, command


COMMANDS = dict(leaves(cluster))
WITHOUT_A_CLUSTER = ("init", "list", "fleet", "help", "version", "schema")
ON_A_CLUSTER = [name for name in COMMANDS if name.split()[0] not in WITHOUT_A_CLUSTER]
SHORT_NAMES = {"--cluster": "-C", "--node": "-n", "--output": "-o", "--yes": "-y", "--write": "-w"}


def options(name: str) -> dict[str, click.Option]:
    """Return the options of a command by each of their spellings."""
    return {word: item for item in COMMANDS[name].params if isinstance(item, click.Option) for word in item.opts}


@pytest.mark.parametrize("name", ON_A_CLUSTER)
def test_the_cluster_is_an_option_and_also_the_argument_if_there_is_no_other(name: str) -> None:
    arguments = [item.name for item in COMMANDS[name].params if isinstance(item, click.Argument)]
    assert "--cluster" in options(name)
    assert arguments == ["cluster"] or (arguments and "cluster" not in arguments)


@pytest.mark.parametrize("name", COMMANDS)
def test_common_options_have_the_same_short_name(name: str) -> None:
    found = options(name)
    for long in SHORT_NAMES.keys() & found.keys():
        assert SHORT_NAMES[long] in found[long].opts
    assert "--node" not in found or found["--node"].metavar == "NODE"


def test_both_documented_spellings_replace_a_bundle() -> None:
    assert options("bundle")["--force"] is options("bundle")["--replace"]


def test_backup_list_is_the_same_as_backups_also_with_runners() -> None:
    long, short = COMMANDS["backup list"], COMMANDS["backups"]
    assert (long.params, long.callback) == (short.params, short.callback)
    assert isinstance(long.callback, Callback)


def test_the_help_of_init_describes_every_template() -> None:
    listed = re.findall(r"^ *([a-z-]+)  +\w", COMMANDS["init"].help or "", re.MULTILINE)
    assert sorted(listed) == template_names()


def test_the_program_has_the_version_of_its_package() -> None:
    assert version("cluster-toolkit") == __version__
