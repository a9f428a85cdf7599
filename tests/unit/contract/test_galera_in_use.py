"""The galera role's command for measuring how much a node is used. The database client is faked."""

import subprocess
from pathlib import Path

import pytest
from jinja2 import Environment
from ruamel.yaml import YAML

VARS = Path(__file__).parents[3] / "roles" / "galera" / "vars" / "main.yml"


def command(*accounts: str) -> str:
    """Return the command for a database with these accounts."""
    environment = Environment(autoescape=False)  # noqa: S701 - a shell command
    role_vars = YAML(typ="safe").load(VARS.read_text())
    commits = role_vars["__galera_commits"]
    context = {"galera_accounts": [{"name": name} for name in accounts], "__galera_commits": commits}
    return environment.from_string(role_vars["__galera_in_use"]).render(context)


@pytest.mark.parametrize(
    ("sessions", "before", "after", "expected"),
    [(0, 10, 10, (1, "1")), (3, 10, 10, (0, "1")), (3, 10, 12, (0, "2")), (0, 10, 12, (0, "2"))],
)
def test_the_node_that_accepts_writes_gets_the_highest_usage(
    tmp_path: Path, sessions: int, before: int, after: int, expected: tuple[int, str]
) -> None:
    rows = f"{sessions}\\nwsrep_local_commits\\t{before}\\nwsrep_local_commits\\t{after}\\n"
    client = tmp_path / "mariadb"
    client.write_text(f"#!/bin/sh\nprintf '%s\\n' \"$@\" >{tmp_path}/said\nprintf '{rows}'\n")
    client.chmod(0o755)
    environment = {"PATH": f"{tmp_path}:/usr/bin:/bin"}
    args = ["sh", "-c", command("shop", "Jane.Doe-1")]
    result = subprocess.run(args, env=environment, capture_output=True, text=True, check=False)
    assert (result.returncode, result.stdout.strip()) == expected
    assert "user IN ('','shop','Jane.Doe-1');" in (tmp_path / "said").read_text().replace("\n", " ")
