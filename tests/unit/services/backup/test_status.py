"""`cluster status` derives the state of backups from the records of backup nodes."""

import json

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.outcome import Outcome
from cluster_cli.commands.show.backups import backups_document, status_lines
from cluster_cli.control.backup_nodes import Selection
from cluster_cli.operations.backups.recovery_sheet import ENGINE_STEPS
from cluster_cli.operations.backups.restoring import RestoreRequest, node_request
from cluster_cli.render.load import parse
from cluster_cli.services.backup.status import describe_backups, problems
from cluster_cli.topology.model import Topology
from tests.paths import ROOT

NOW = 1_000_000.0
REACHABLE = {"bak1": True, "bak2": True}


@pytest.fixture(scope="module")
def topology() -> Topology:
    return parse((ROOT / "tests/golden/inventories/backup.yml").read_text())


def records(**kinds: dict) -> Outcome:
    databases = {"main": kinds, "cluster": {"own": success(90_000_000)}}
    return Outcome(0, json.dumps({"since": NOW - 400_000, "databases": databases}), "")


def success(age: float, **fields: object) -> dict:
    return {"good": {"at": NOW - age, "id": "x", "seconds": 2.0}, "bad": None, **fields}


FRESH = records(copies=success(3600), binlogs=success(20), proof=success(7200))


def test_fresh_backups_are_not_a_problem(topology: Topology) -> None:
    status = describe_backups(topology, {"bak1": FRESH, "bak2": FRESH}, NOW)
    assert {name: list(nodes) for name, nodes in status.items()} == {
        "main": ["bak1", "bak2"],
        "books": ["bak3"],
        "cluster": ["bak1", "bak2", "bak3"],
    }
    assert status["main"]["bak1"]["proof"]["age_seconds"] == 7200
    assert list(problems(topology, status, REACHABLE)) == []


def test_a_database_without_backups_is_omitted() -> None:
    text = (ROOT / "tests/golden/inventories/backup.yml").read_text()
    topology = parse(text.replace("{nodes: [bak3]}", "{enabled: false}").replace(", bak3]", "]"))
    assert list(describe_backups(topology, {}, NOW)) == ["main", "cluster"]


def test_old_and_failed_backups_are_reported(topology: Topology) -> None:
    old = records(
        copies=success(3600), binlogs=success(2000), proof=success(260_000, bad={"at": NOW, "why": "rows differ"})
    )
    status = describe_backups(topology, {"bak1": FRESH, "bak2": old}, NOW)
    assert list(problems(topology, status, REACHABLE)) == [
        ("bak2: the binary logs of main were last fetched 33 min ago", "cluster backup run main"),
        ("bak2: the last restore test of main failed: rows differ", "cluster backup verify main"),
        ("bak2: the last restore test of main was 3 d ago", "cluster backup verify main"),
    ]
    assert list(problems(topology, status, {"bak1": True, "bak2": False})) == []


def test_missing_backups_are_reported_after_a_while(topology: Topology) -> None:
    new_node = Outcome(0, json.dumps({"since": NOW - 600, "databases": {}}), "")
    status = describe_backups(topology, {"bak1": new_node, "bak2": records()}, NOW)
    texts = [item.text for item in problems(topology, status, REACHABLE)]
    assert [item for item in texts if item.startswith("bak1")] == []
    assert "bak2: no restore test of main has succeeded yet" in texts


def test_old_and_failed_backups_of_files_are_reported() -> None:
    files = parse((ROOT / "tests/golden/inventories/backup-files.yml").read_text())
    databases = {
        "main": {kind: success(60) for kind in ("copies", "binlogs", "proof")},
        "site": {"files": success(200_000), "proof": success(60)},
    }
    databases["cluster"] = {"own": success(60)}
    databases["mail"] = {"files": success(60, bad={"at": NOW, "why": "web1 does not answer"})}
    databases["mail"]["proof"] = {"since": NOW - 60}  # expected only since then, so it is not overdue
    status = describe_backups(
        files, {"bak1": Outcome(0, json.dumps({"since": 0, "databases": databases}), "")}, NOW
    )
    assert list(status["site"]["bak1"]) == ["files", "proof", "watched_seconds"]
    assert list(problems(files, status, REACHABLE)) == [
        ("bak1: the last backup of site is 2 d old", "cluster backup run site"),
        ("bak1: the last backup of mail failed: web1 does not answer", "cluster backup run mail"),
    ]


def test_own_files_can_be_missing_but_not_overdue(topology: Topology) -> None:
    """A missing backup of the cluster's "own files" (its topology and secrets) is a problem. An old one is not.

    An old backup is normal, because these files are backed up only when they change.
    """
    databases = {"main": {kind: success(60) for kind in ("copies", "binlogs", "proof")}}
    without = Outcome(0, json.dumps({"since": NOW - 400_000, "databases": databases}), "")
    status = describe_backups(topology, {"bak1": FRESH, "bak2": without}, NOW)
    assert status["cluster"]["bak1"]["own"]["age_seconds"] == 90_000_000
    assert list(problems(topology, status, REACHABLE)) == [
        (
            "bak2: the cluster's own files were never backed up; run `cluster backup run cluster`",
            "cluster backup run cluster",
        )
    ]
    lines = [str(line) for line in status_lines({"cluster": status["cluster"]})]
    assert lines[0] == "topology and secrets on bak1: backed up at the last change, 1042 d ago"
    assert lines[1] == "topology and secrets on bak2: no backup"


@pytest.mark.parametrize("outcome", [Outcome(1, "", "no file"), Outcome(0, "nonsense", ""), Outcome(0, "[]", "")])
def test_a_node_without_a_valid_reply_has_no_backups(topology: Topology, outcome: Outcome) -> None:
    status = describe_backups(topology, {"bak1": outcome, "bak2": FRESH}, NOW)
    assert status["main"]["bak1"]["copies"]["age_seconds"] is None
    assert list(problems(topology, status, REACHABLE)) == []


def test_backups_of_a_tested_chain_are_marked_as_tested() -> None:
    rows = [{"id": name, "database": "main", "kind": "full", "at": 0.0} for name in ("a", "b")]
    proof = {"main": {"proof": {"good": {"chain": ["a"]}, "bad": {"why": "later"}}}}
    status = backups_document(
        "shop", {"bak1": {"backups": rows, "databases": proof}}, Selection(("main",)), {"main": ("bak1",)}
    )
    row = status["nodes"]["bak1"]["databases"]["main"]
    assert [item["proven"] for item in row["backups"]] == [True, False]
    assert row["proof"]["failed"] == "later"


def test_a_point_in_time_is_a_time_or_a_gtid_position() -> None:
    assert node_request(RestoreRequest("main", "1-2-3,4-5-6"))["gtid"] == "1-2-3,4-5-6"
    assert node_request(RestoreRequest("main", "2026-11-27T14:03:27+02:00"))["at"] == "2026-11-27 12:03:27"
    assert node_request(RestoreRequest("main", backup="x")) == {"backup": "x", "gtid": "", "at": ""}
    with pytest.raises(ClusterError, match="not a point in time"):
        node_request(RestoreRequest("main", "yesterday"))


def test_the_recovery_sheet_has_commands_for_both_engines() -> None:
    assert "mariabackup --prepare" in ENGINE_STEPS["mariadb"]
    assert "mysqlbinlog --exclude-gtids" in ENGINE_STEPS["mysql"]
