"""The command line: start time, help and errors, and a stable interface for scripts."""

import json
import os
import subprocess
import sys
from importlib.metadata import packages_distributions
from pathlib import Path

import pytest

from cluster_cli.commands.verbs import VERBS
from tests import fork_server
from tests.fork_server import CLUSTER

PYDANTIC = {"pydantic", "pydantic_core", "annotated_types", "typing_extensions", "typing_inspection"}
VALIDATE_PACKAGES = {"click", "cluster_cli", "cluster_node", "platformdirs", "ruamel"} | PYDANTIC
BAD = "name: shop\nprovider: podmann\nnodes: {a: {}}\n"
GOOD = "name: shop\nprovider: podman\nnodes: {a: {}}\n"


def run(*args: object, cwd: Path | None = None, **env: str) -> subprocess.CompletedProcess[str]:
    """Run `cluster`: the executable if there is a `cwd`, and otherwise a fork that has imported all commands."""
    env = {key: value for key, value in os.environ.items() if key != "CLUSTER_TOPOLOGY"} | env
    if cwd is None:
        return fork_server.run(args, env)
    return subprocess.run(
        [CLUSTER, *map(str, args)], capture_output=True, text=True, cwd=cwd, env=env, check=False
    )


@pytest.mark.parametrize("verb", VERBS)
def test_each_command_has_a_help_text(verb: str, tmp_path: Path) -> None:
    """The test uses the executable, which shows that each command can be imported by itself."""
    result = run(verb, "--help", cwd=tmp_path)
    assert result.returncode == 0, result.stderr
    assert len(result.stdout.splitlines()) > 5


def loaded_packages(*args: object) -> set[str]:
    """Return the installed packages that a command imports, without the standard library."""
    argv = [sys.executable, "-X", "importtime", str(CLUSTER), *map(str, args)]
    lines = subprocess.run(argv, capture_output=True, text=True, check=True).stderr.splitlines()
    modules = {line.rpartition("|")[2].strip() for line in lines if line.startswith("import time:")}
    installed = {name for name in packages_distributions() if not name.startswith("_")}
    return {module.partition(".")[0] for module in modules} & installed


def test_help_and_validate_load_only_what_they_need(tmp_path: Path) -> None:
    """Every import delays the command. Importing Ansible alone would take a second."""
    (tmp_path / "topology.yml").write_text(GOOD)
    assert loaded_packages("--help") == {"click", "cluster_cli"}
    assert loaded_packages("validate", tmp_path) <= VALIDATE_PACKAGES


def test_validate_shows_the_place_and_exits_2(tmp_path: Path) -> None:
    (tmp_path / "topology.yml").write_text(BAD)
    result = run("validate", tmp_path)
    assert result.returncode == 2
    assert 'topology.yml:2:1: provider: "podmann" is not one of podman, docker, existing' in result.stderr
    assert 'did you mean "podman"?' in result.stderr
    assert result.stdout == ""
    rows = json.loads(run("validate", tmp_path, "-o", "json").stdout)
    assert rows["valid"] is False
    assert (rows["problems"][0]["line"], rows["problems"][0]["column"]) == (2, 1)


def test_validate_warns_of_drifting_clocks_and_exits_0(tmp_path: Path) -> None:
    assert run("init", tmp_path, "--template", "web").returncode == 0
    with (tmp_path / "topology.yml").open("a") as file:
        file.write("system: {release: trixie, bundle: software.tar}\n")
    result = run("validate", tmp_path, "-o", "json")
    assert result.returncode == 0
    assert "time.upstream" in result.stderr
    assert json.loads(result.stdout)["valid"] is True


def test_errors_are_json_for_scripts_and_plain_for_people(tmp_path: Path) -> None:
    result = run("status", tmp_path / "nowhere", "-o", "json")
    assert result.returncode == 2
    assert json.loads(result.stdout)["error"]["code"] == 2
    assert "\x1b" not in result.stderr
    assert "next:" in result.stderr


def test_a_missing_topology_is_reported(tmp_path: Path) -> None:
    result = run("validate", cwd=tmp_path)
    assert result.returncode == 2
    assert "cluster init" in result.stderr


def test_a_similar_command_is_suggested() -> None:
    result = run("statsu")
    assert result.returncode == 2
    assert 'did you mean "status"?' in result.stderr


def test_help_is_also_a_command() -> None:
    """`cluster help up` prints the same as `cluster up --help`. This also works for subcommands."""
    for args in ((), ("up",), ("certs", "renew")):
        assert run("help", *args).stdout == run(*args, "--help").stdout
    for args, expected in (("statsu",), "did you mean"), (("up", "shop"), "cluster up has no command shop"):
        result = run("help", *args)
        assert result.returncode == 2
        assert expected in result.stderr


def test_version_is_also_a_command() -> None:
    """`cluster version` prints the same as `cluster --version`."""
    assert run("version").stdout == run("--version").stdout


def test_each_command_has_one_line_in_the_help() -> None:
    """`cluster --help` lists each command on one 80-column line."""
    lines = run("--help", COLUMNS="80").stdout.splitlines()
    listed = [line.split()[0] for line in lines[lines.index("Set up and change a cluster:") :] if line[:2] == "  "]
    assert listed == list(VERBS)


def test_the_corrected_command_line_is_shown(tmp_path: Path) -> None:
    (tmp_path / "shop").mkdir()
    (tmp_path / "shop/topology.yml").write_text(GOOD)
    for args, line in (
        (("-C", "shop", "validate"), "Type: cluster validate -C shop"),
        (("db", "fence", "shop"), "next:  name a directory"),
        (("db", "fence", "shop"), "if that is the cluster, type: cluster db fence -C shop"),
    ):
        result = run(*args, cwd=tmp_path)
        assert result.returncode == 2
        assert line in result.stderr
    assert run("validate", "-C", "shop", cwd=tmp_path).stdout == run("validate", "shop", cwd=tmp_path).stdout


def test_init_does_not_replace_a_topology(tmp_path: Path) -> None:
    assert run("init", tmp_path / "shop").returncode == 0
    assert run("validate", tmp_path / "shop").returncode == 0
    before = (tmp_path / "shop/topology.yml").read_text()
    result = run("init", tmp_path / "shop", "--template", "full")
    assert result.returncode == 2
    assert (tmp_path / "shop/topology.yml").read_text() == before
    assert "yaml-language-server" in before


def test_init_reports_a_directory_that_cannot_be_written(tmp_path: Path) -> None:
    """The message names the path and the cause. The failure is not reported as an internal error."""
    (tmp_path / "file").write_text("")
    result = run("init", tmp_path / "file" / "shop")
    assert result.returncode == 2
    assert f"{tmp_path}/file/shop cannot be written" in result.stderr
    assert "Not a directory" in result.stderr


def test_naming_the_current_directory_as_the_cluster_gives_a_hint(tmp_path: Path) -> None:
    """`cd shop; cluster validate shop` suggests the command without the name."""
    (folder := tmp_path / "shop").mkdir()
    (folder / "topology.yml").write_text(GOOD)
    result = run("validate", "shop", cwd=folder)
    assert result.returncode == 2
    assert "you are already in the directory shop" in result.stderr


def test_a_similar_node_is_suggested(tmp_path: Path) -> None:
    (tmp_path / "topology.yml").write_text(GOOD.replace("a: {}", "web1: {}, lb1: {}"))
    result = run("up", tmp_path, "--node", "web11", XDG_STATE_HOME=str(tmp_path))
    assert result.returncode == 2
    assert 'did you mean "web1"?' in result.stderr


def test_graph_works_without_contacting_any_node(tmp_path: Path) -> None:
    (tmp_path / "topology.yml").write_text(GOOD)
    assert "flowchart" in run("graph", tmp_path).stdout
    assert "<svg" in run("graph", tmp_path, "-f", "svg").stdout


def test_an_unknown_group_is_reported_before_a_command_runs(tmp_path: Path) -> None:
    (tmp_path / "topology.yml").write_text(GOOD.replace("a: {}", "n1: {}"))
    result = run("exec", "-C", tmp_path, "-g", "bsae", "--", "true", XDG_STATE_HOME=str(tmp_path))
    assert result.returncode == 2
    assert 'did you mean "base"?' in result.stderr


def test_no_color_is_honoured_even_for_errors(tmp_path: Path) -> None:
    script = "import sys; sys.stderr.isatty = lambda: True; from cluster_cli.commands.main import main; main()"
    args = [sys.executable, "-c", script, "validate", str(tmp_path)]
    env = {**os.environ, "NO_COLOR": "1"}
    result = subprocess.run(args, capture_output=True, text=True, env=env, check=False)
    assert "error: " in result.stderr
    assert "\x1b" not in result.stderr


def test_the_output_format_of_a_group_applies_to_its_subcommands(tmp_path: Path) -> None:
    (tmp_path / "topology.yml").write_text(GOOD)
    args = ("secrets", "-C", tmp_path, "-o", "json", "list")
    assert "secrets" in json.loads(run(*args).stdout)
    assert run(*args, "-o", "table").stdout.startswith("secret ")
