"""`cluster site promote` for all services at a site, and `cluster site writes`.

`cluster site writes` shows "saved writes": writes that only one site had, and that were exported to a file.
"""

import json
from pathlib import Path
from types import SimpleNamespace

import pytest
from click.testing import CliRunner

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.outcome import Outcome
from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session
from cluster_cli.control.database.sites import extra_writes
from cluster_cli.operations import site_changes
from cluster_cli.render.load import parse
from cluster_cli.render.workspace import Workspace

TOPOLOGY = parse((Path(__file__).parents[2] / "golden/inventories/two-sites.yml").read_text())
SAVED = {"file": "/saved/a.sql", "after": "1-1-80", "transactions": 2, "schema_changes": 0, "rows": {}}


@pytest.fixture(autouse=True)
def workspace(monkeypatch):
    monkeypatch.setattr(Workspace, "open", lambda _: SimpleNamespace(topology=TOPOLOGY))


@pytest.mark.parametrize(
    ("verb", "code", "expected"),
    [
        ("promote", Exit.FAILED, ["main-west", "stock"]),
        ("promote", Exit.USAGE, ["main-west"]),
        ("promote", Exit.LOCKED, ["main-west"]),
        ("switch", Exit.FAILED, ["main-west"]),
    ],
    ids=["failed", "not confirmed", "locked", "switch"],
)
def test_only_a_promotion_continues_after_a_failure(monkeypatch, verb, code, expected):
    tried = []

    def operate(target, _request):
        tried.append(target.live.name)
        if target.live.name == "main-west":
            raise ClusterError("the hook failed", hint="fix it", code=code)
        return SimpleNamespace(document=lambda _verb: {"database": target.live.name})

    monkeypatch.setattr(site_changes, "run_operation", operate)
    result = CliRunner().invoke(cluster, ["site", verb, "west", "-o", "json"], obj=Session())
    error = result.exception
    assert ('"database": "stock"' in result.stdout) is ("stock" in expected)
    assert tried == expected
    assert (error.code, error.hint) == (code, "fix it")
    assert "the hook failed" in str(error)


@pytest.mark.parametrize(("code", "warns"), [(255, True), (0, False)])
def test_a_warning_names_unreachable_nodes_that_may_have_newer_saved_writes(monkeypatch, code, warns):
    outcomes = {"east1": Outcome(code, "", ""), "east2": Outcome(0, f"100 {json.dumps(SAVED)}\n", "")}
    monkeypatch.setattr(extra_writes, "collect_outcomes", lambda *_: outcomes)
    monkeypatch.setattr(extra_writes, "print_file", lambda *_: 0)
    result = CliRunner().invoke(cluster, ["site", "writes", "main", "--sql"], obj=Session())
    assert (result.exit_code, result.stdout) == (0, "")
    assert ("east1 did not answer" in result.stderr) == warns
