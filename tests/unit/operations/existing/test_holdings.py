"""The nodes' record of the holdings decides what `up` asks, and follows only what a run has applied."""

import json
import subprocess
import sys
from types import SimpleNamespace

import pytest

from cluster_cli.base.caller import Caller, called_by
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.holdings import Holding, Locator, Loss
from cluster_cli.operations import apply
from cluster_cli.operations.existing import holdings
from cluster_cli.operations.existing.losses import LossesError, require_accepted
from cluster_node.sent.existing import holdings as program

NODES = ("a", "b")
LOSS = Loss("caches.sessions.memory", "changes from 64m to 32m, so keys are evicted", "keep 64m")


def hdfs(*directories):
    locator = Locator("directories", directories, "blocks are hidden", "superset")
    return {"hadoop": (Holding("hadoop", "HDFS stops", (locator,)),)}


class Nodes:
    """Nodes that run the real program, each on a file of its own."""

    def __init__(self, folder, monkeypatch):
        self.folder, self.monkeypatch, self.writes = folder, monkeypatch, 0
        self.workspace = SimpleNamespace(
            topology=SimpleNamespace(name="shop"), host=lambda n: SimpleNamespace(name=n)
        )
        monkeypatch.setattr(holdings.ssh, "run", self.run)

    def run(self, host, command, stdin):
        self.writes += 1
        command = command.replace(str(program.RECORD), str(self.folder / host.name))
        done = subprocess.run(
            ["sh", "-c", command.replace("python3", sys.executable, 1)], input=stdin, text=True, check=False
        )
        return SimpleNamespace(rc=done.returncode, err="it failed", exit_code=Exit.FAILED)

    def inspect(self, declared, nodes=NODES):
        self.monkeypatch.setattr(holdings, "declared", lambda _: declared)
        reports = {}
        for node in nodes:
            with self.monkeypatch.context() as patch:
                patch.setattr(program, "RECORD", self.folder / node)
                reports[node] = json.loads(json.dumps(program.read(holdings.digest(declared))))
        return holdings.newest_record(self.workspace.topology, reports)

    def up(self, declared, nodes=NODES, services=("hadoop",)):
        holdings.renew_record(self.workspace, self.inspect(declared, nodes), services, nodes)

    def losses(self, declared, nodes=NODES):
        return [loss.name for loss in holdings.losses(self.workspace.topology, self.inspect(declared, nodes))]


@pytest.fixture
def nodes(tmp_path, monkeypatch):
    return Nodes(tmp_path, monkeypatch)


def test_an_edit_is_compared_with_the_last_run(nodes):
    assert nodes.losses(hdfs("/a")) == []
    nodes.up(hdfs("/a"))
    assert nodes.losses(hdfs("/a", "/b")) == []
    assert nodes.losses(hdfs("/b")) == ["hadoop.directories"]
    assert nodes.losses({}) == ["hadoop"]


def test_a_run_without_an_edit_writes_nothing(nodes):
    nodes.up(hdfs("/a"))
    nodes.up(hdfs("/a"))
    assert nodes.writes == len(NODES)


def test_a_node_that_missed_an_edit_is_outvoted_and_then_told(nodes):
    nodes.up(hdfs("/a"))
    nodes.up(hdfs("/b"), ["b"])
    assert nodes.losses(hdfs("/b")) == []
    nodes.up(hdfs("/b"))
    assert nodes.losses(hdfs("/a"), ["a"]) == ["hadoop.directories"]


def test_a_service_that_was_not_applied_keeps_its_record(nodes):
    nodes.up(hdfs("/a"))
    nodes.up(hdfs("/typo"), services=["web"])
    assert nodes.losses(hdfs("/a")) == []


def test_the_record_of_another_cluster_does_not_count(nodes):
    nodes.up(hdfs("/a"))
    nodes.workspace.topology.name = "other"
    assert nodes.losses({}) == []


def test_a_run_fails_if_no_node_stores_the_record(nodes):
    nodes.folder /= "missing/folder"
    with pytest.raises(ClusterError, match="no node could record"):
        nodes.up(hdfs("/a"))


def test_only_the_stages_before_a_failure_count_as_applied():
    stages = ["base", "database", "caches", "web"]
    assert holdings.applied_services((), stages, {"caches"}) == {"base", "database"}
    assert holdings.applied_services(["web"], ["web"], ()) == {"web"}
    assert "hadoop" in holdings.applied_services((), stages, ())


@pytest.mark.parametrize("name", ["caches.sessions.memory", "caches.sessions", "caches", "all"])
def test_a_loss_is_accepted_by_its_field_or_a_section(name):
    require_accepted([LOSS], [name])
    with pytest.raises(ClusterError, match="cannot be applied"):
        require_accepted([Loss(LOSS.name, LOSS.text, refused=True)], [name])


def test_another_name_accepts_nothing():
    with pytest.raises(LossesError) as caught:
        require_accepted([LOSS], ["caches.session"])
    assert caught.value.code == 6
    assert "--accept-loss caches.sessions.memory" in caught.value.hint
    assert "to avoid this: keep 64m" in str(caught.value)


@pytest.mark.parametrize(("answer", "is_applied"), [("yes", True), ("no", False), (None, False)])
def test_up_asks_even_if_services_may_be_replaced(monkeypatch, answer, is_applied):
    monkeypatch.setattr(apply, "run_up", lambda _w, _r, consent: require_accepted([LOSS], consent.losses) or "ran")
    questions = []
    with called_by(Caller(ask=lambda question: questions.append(question) or answer)):
        try:
            result = apply.apply_with_consent(None, apply.Request(replace_services=True))
        except ClusterError as error:
            result = error.code
    assert result == ("ran" if is_applied else 6)
    assert LOSS.text in questions[0].details[0]
