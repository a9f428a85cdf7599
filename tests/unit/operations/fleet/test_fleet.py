"""`cluster fleet`, with a stand-in for the commands that it runs on each cluster."""

import io
import json
import subprocess
import sys
from pathlib import Path

import pytest

from cluster_cli.commands.main import main
from cluster_cli.operations.fleet import jobs, rollout
from cluster_cli.operations.fleet.fleet import summarise
from cluster_cli.operations.rehearsal.record import store_result
from cluster_cli.render.workspace import Workspace

NAMES = ("ams", "fra", "sin", "syd")
DESIGN = "provider: podman\nnodes: {web1: {}}\nweb: {shop: {nodes: [web1], port: 80}}\n"


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / ".state"))
    monkeypatch.setattr(jobs, "PROGRAM", [sys.executable, "-SI", str(Path(__file__).with_name("stand_in.py"))])
    monkeypatch.setattr(jobs, "LOCK_PAUSE_SECONDS", 0)
    monkeypatch.setattr(rollout, "SETTLE_SECONDS", 0)
    monkeypatch.setattr(sys, "stdin", io.StringIO())
    Path("design.yml").write_text(DESIGN)
    Path("fleet.yml").write_text(f"clusters: [{', '.join(NAMES)}]\ncanary: fra\nwait: 0s\n")
    for name in NAMES:
        Path(name).mkdir()
        Path(name, "topology.yml").write_text(f"name: {name}\nextends: ../design.yml\n")


@pytest.fixture
def fleet(capsys):
    def run(*arguments, as_json=True):
        Path("calls").write_text("")
        with pytest.raises(SystemExit) as end:
            main(["fleet", *arguments, *(["-o", "json"] * as_json)])
        out, err = capsys.readouterr()
        return end.value.code, json.loads(out) if as_json else out + err

    return run


def column(document, key):
    return [row[key] for row in document["clusters"]]


def changes():
    return [line for line in Path("calls").read_text().splitlines() if not line.startswith("status")]


def test_the_canary_goes_first_and_a_finished_rollout_is_forgotten(fleet):
    for _ in range(2):
        code, document = fleet("up")
        assert (code, column(document, "wave"), column(document, "result")) == (0, [2, 1, 2, 3], ["passed"] * 4)
        assert (changes()[0], changes()[-1], len(changes())) == ("up fra", "up syd", 4)


@pytest.mark.parametrize(
    ("fault", "reason"),
    [("fails", "web1: a task failed"), ("breaks", "web1 is down"), ("warns", "alert Slow: slow")],
)
def test_a_change_that_breaks_the_canary_reaches_no_other(fleet, fault, reason):
    Path("fra", fault).touch()
    for _ in range(2):  # a second try does not take the new alert for an old one
        code, document = fleet("up")
        assert (code, changes(), column(document, "error")[1]) == (1, ["up fra"], reason)
    assert "the rollout has stopped" in fleet("up", as_json=False)[1]


def test_an_old_alert_and_a_lock_that_ends_stop_nothing(fleet):
    Path("fra/always-warns").touch()
    Path("syd/locked").touch()
    assert fleet("up")[0] == 0
    assert changes()[-2:] == ["up syd", "up syd"]


def test_the_same_command_continues_but_a_new_design_starts_at_the_canary(fleet):
    Path("syd/fails").touch()
    assert column(fleet("up")[1], "result") == ["passed", "passed", "passed", "failed"]
    assert column(fleet("up")[1], "result") == ["passed_earlier"] * 3 + ["failed"]
    assert changes() == ["up syd"]
    Path("design.yml").write_text(DESIGN.replace("80", "81"))
    Path("syd/fails").unlink()
    assert (fleet("up")[0], changes()[0]) == (0, "up fra")


def test_a_rollout_does_not_continue_if_the_canary_has_failed_since(fleet):
    Path("syd/fails").touch()
    fleet("up")
    Path("fra/breaks").touch()
    assert (column(fleet("up")[1], "result")[1], changes()) == ("failed", [])


def test_a_consent_reaches_only_its_cluster(fleet):
    assert fleet("up", "--remove-nodes", "sin")[0] == 0
    assert [line for line in changes() if "--" in line] == ["up sin --remove-nodes"]
    code, document = fleet("up", "--remove-nodes", "sim")
    assert (code, document["error"]["next"], changes()) == (2, 'did you mean "sin"?', [])


def test_an_upgrade_needs_consent_and_is_verified(fleet):
    assert (fleet("upgrade")[0], changes()) == (2, [])
    assert fleet("upgrade", "--yes", "nginx")[0] == 0
    assert changes()[:2] == ["upgrade fra --yes -- nginx", "verify fra"]


def test_one_invalid_topology_stops_everything_before_the_first_change(fleet):
    Path("syd/topology.yml").write_text("name: syd\nextends: ../design.yml\nweb: {shop: {port: high}}\n")
    assert (fleet("up")[0], changes()) == (2, [])
    code, text = fleet("validate", as_json=False)
    assert code == 2
    assert "syd/topology.yml:3:14: web.shop.port" in text


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("", "clusters"),
        ("clusters: [ams]\nparalel: 2\n", "fleet.yml:2:1: paralel"),
        ("clusters: [ams, ams/topology.yml]\n", "same secrets"),
        ("clusters: [ams]\ncanary: am\n", 'did you mean "ams"?'),
        ("clusters: [nowhere]\n", "there is no topology file"),
        ("- ams\n", "fleet.yml:1:1"),
    ],
)
def test_a_wrong_fleet_file_gets_a_clear_error(fleet, text, message):
    Path("fleet.yml").write_text(text)
    code, output = fleet("validate", as_json=False)
    assert code == 2
    assert message in output


def test_status_shows_an_unreachable_site_as_unknown_and_writes_a_page(fleet):
    Path("sin/far").touch()
    code, document = fleet("status")
    assert (code, column(document, "health")) == (1, ["healthy", "healthy", "unknown", "healthy"])
    assert "no node answers" in Path(document["page"]).read_text()
    assert "no node answers" in fleet("status", as_json=False)[1]


def test_plan_sums_up_each_cluster(fleet):
    code, text = fleet("plan", as_json=False)
    assert (code, text.count("1 change in web")) == (3, 4)


def test_an_earlier_design_comes_from_git_and_leaves_the_working_tree_alone(fleet):
    git = ["git", "-c", "user.name=a", "-c", "user.email=a@example.com"]
    for arguments in (["init"], ["add", "design.yml"], ["commit", "-m", "First"]):
        subprocess.run([*git, *arguments], check=True, capture_output=True)
    first = column(fleet("validate")[1], "design")
    Path("design.yml").write_text("broken: [")
    assert fleet("validate")[0] == 2
    assert column(fleet("validate", "--from", "HEAD")[1], "design") == first
    assert fleet("validate", "--from", "nothing")[1]["error"]["what"] == "the earlier design cannot be read"
    assert Path("design.yml").read_text() == "broken: ["


def test_a_fleet_can_require_a_passed_rehearsal_of_the_present_files(fleet):
    Path("fleet.yml").write_text("clusters: [ams]\nrehearsal: required\n")
    canary = Workspace.open("ams")
    assert (fleet("up")[0], changes()) == (2, [])
    store_result(canary.paths.state, {"passed": True, "untried": [], "version": summarise(canary).version})
    assert fleet("up")[0] == 0
    Path("design.yml").write_text(DESIGN.replace("80", "81"))
    assert fleet("up")[1]["error"]["what"].startswith("no rehearsal of the present files of ams has passed")
