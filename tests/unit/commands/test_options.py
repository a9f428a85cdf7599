"""The cluster is given as an argument or with -C. If both are given, they must name the same cluster.

The options of a subcommand override the same options of its parent command (its Click group).
"""

from pathlib import Path

import click
import pytest
from click.testing import CliRunner, Result

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.options import (
    CLUSTER_ENV_VAR,
    cluster_argument,
    cluster_option,
    group_cluster_option,
    pass_to_subcommands,
)


@click.command()
@cluster_argument
def either(cluster: Path) -> None:
    click.echo(cluster)


@click.group(invoke_without_command=True)
@group_cluster_option
@click.pass_context
def group(context: click.Context, cluster: str | None) -> None:
    pass_to_subcommands(context, cluster, "table")


@group.command(name="list")
@cluster_argument
@click.option("-o", "output")
def list_all(cluster: Path, output: str) -> None:
    click.echo(f"list of {cluster} {output}")


@group.command()
@cluster_option
@click.argument("name")
def show(cluster: Path, name: str) -> None:
    click.echo(f"{name} of {cluster}")


def output_of(command: click.Command, *args: str, environment: str = "") -> str:
    return run(command, *args, environment=environment).output.strip()


def run(command: click.Command, *args: str, environment: str = "") -> Result:
    return CliRunner().invoke(command, list(args), env={CLUSTER_ENV_VAR: environment or None})


@pytest.mark.parametrize("words", [["shop"], ["-C", "shop"], ["--cluster", "shop"], ["shop", "-C", "shop/"]])
def test_the_cluster_is_an_argument_or_an_option(words: list[str]) -> None:
    assert output_of(either, *words) in ("shop", "shop/")
    assert output_of(either, *words, environment="other") in ("shop", "shop/")


def test_a_directory_and_its_topology_are_the_same_cluster() -> None:
    assert output_of(either, "shop", "-C", "shop/topology.yml") == "shop"


def test_two_clusters_are_refused() -> None:
    result = run(either, "shop", "-C", "other")
    assert result.exit_code == 2
    assert "CLUSTER is shop, but --cluster is other; give only one" in result.output


def test_the_environment_variable_is_the_default(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    assert output_of(either, environment="other") == "other"
    assert output_of(group, "show", "a", environment="other") == "a of other"
    assert output_of(group, environment="other") == "list of other table"
    assert isinstance(run(either).exception, ClusterError)
    (tmp_path / "topology.yml").touch()
    assert output_of(either) == "."


def test_an_option_of_a_group_applies_to_its_subcommands() -> None:
    for environment in ("", "other"):
        assert output_of(group, "-C", "shop", environment=environment) == "list of shop table"
        assert output_of(group, "-C", "shop", "list", "-o", "x", environment=environment) == "list of shop x"
        assert output_of(group, "-C", "shop", "show", "a", environment=environment) == "a of shop"
        assert output_of(group, "-C", "shop", "show", "a", "-C", "third", environment=environment) == "a of third"
        assert output_of(group, "list", "third", environment=environment) == "list of third None"
