"""Shell completion."""

from pathlib import Path

import pytest
from click.shell_completion import ShellComplete

from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session

TEXT = "name: shop\nnodes: {lb1: {}, db1: {}, db2: {}}\ndatabases: {main: {nodes: [db1, db2]}}\n"


def completions(folder: Path, *args: str) -> list[str]:
    """Return the suggestions for the last word."""
    (folder / "topology.yml").write_text(TEXT)
    shell = ShellComplete(cluster, {"obj": Session()}, "cluster", "_CLUSTER_COMPLETE")
    return [item.value for item in shell.get_completions(list(args[:-1]), args[-1])]


@pytest.mark.parametrize(
    "words", [("ssh", "-C", "{}", "d"), ("logs", "{}", "-n", "d"), ("rejoin", "-C", "{}", "d")]
)
def test_names_of_nodes_are_offered(tmp_path: Path, words: tuple[str, ...]) -> None:
    """Node names are completed in arguments and in options, whether the cluster is an argument or follows -C."""
    assert completions(tmp_path, *(word.format(tmp_path) for word in words)) == ["db1", "db2"]


def test_names_of_databases_are_offered(tmp_path: Path) -> None:
    """Database names are completed if the command takes a database as its argument."""
    assert completions(tmp_path, "switchover", "-C", str(tmp_path), "") == ["main"]


def test_a_broken_topology_offers_nothing(tmp_path: Path) -> None:
    """Completion prints no error into the user's command line."""
    assert completions(tmp_path, "ssh", "-C", str(tmp_path / "missing.yml"), "") == []


def test_commands_are_offered_for_help(tmp_path: Path) -> None:
    """Commands are completed after `cluster help`."""
    assert completions(tmp_path, "help", "ver") == ["verify", "version"]
