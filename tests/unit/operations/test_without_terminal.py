"""An operation needs no terminal. Its caller gets events and questions that can be sent as JSON, and a result."""

import ast
import json
from dataclasses import asdict
from pathlib import Path

import pytest

from cluster_cli.base import events
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations import apply
from cluster_cli.operations.existing.consent import Consent, require_consent
from cluster_cli.operations.existing.replaced import ReplacedService
from cluster_cli.operations.rolling.drain import Drain, set_drained
from cluster_cli.runs.outcome import Outcome
from cluster_cli.runs.run import Run
from tests.paths import ROOT
from tests.unit.fake_caller import FakeCaller

TOPOLOGY = """\
name: shop
provider: existing
network: {subnet: 10.0.0.0/24}
nodes:
  web1: {address: 10.0.0.11, drained: true}
  web2: {address: 10.0.0.12}
"""
IN_USE = ReplacedService("web1", "apache2", "web", "it uses port 80", "move its sites")
RUN = [events.RunPlanned, events.RunStarted]


@pytest.fixture
def undrain(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Drain:
    """A request for a cluster whose `up` needs consent, and then has one stage."""

    def up(run: Run, *, consent: Consent, **_: object) -> Outcome:
        require_consent(consent, [IN_USE])
        with run.stage("web", "Set up web servers"):
            return Outcome()

    monkeypatch.setattr(apply, "up", up)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    (tmp_path / "topology.yml").write_text(TOPOLOGY)
    return Drain(cluster=tmp_path, nodes=["web1"], drained=False)


def test_the_caller_gets_events_questions_and_a_result(
    undrain: Drain, caller: FakeCaller, capfd: pytest.CaptureFixture[str]
) -> None:
    caller.answers.append("yes")
    result = set_drained(undrain)
    assert [type(event) for event in caller.events] == [
        events.TopologyEdited,
        *(*RUN, events.RunEnded),  # the first run ends before the question
        *(*RUN, events.StageStarted, events.StageEnded, events.RunEnded),
        events.TopologyApplied,
    ]
    [question] = caller.questions
    assert (question.kind, IN_USE.consequence in question.details[0]) == ("consent", True)
    assert (result.code, caller.events[0]) == (Exit.OK, events.TopologyEdited(result.difference))
    *_, sent_result = json.loads(json.dumps([asdict(item) for item in (*caller.events, question, result)]))
    assert [stage["name"] for stage in sent_result["up"]["stages"]] == ["web"]
    assert capfd.readouterr() == ("", "")


@pytest.mark.parametrize(("answers", "hint"), [([], "--replace-services"), (["no"], "the same command again")])
def test_an_operation_stops_without_consent(
    undrain: Drain, caller: FakeCaller, answers: list[str], hint: str
) -> None:
    caller.answers += answers
    with pytest.raises(ClusterError, match=hint) as caught:
        set_drained(undrain)
    assert caught.value.code == Exit.SERVICES_IN_USE
    assert caller.text.endswith("was changed, but is not applied yet\n")


def test_nothing_calls_input() -> None:
    """The linters forbid the other ways to use the terminal, but have no rule for this function."""
    sources = [text for path in (ROOT / "cluster_cli").rglob("*.py") if "input(" in (text := path.read_text())]
    calls = [node.func for text in sources for node in ast.walk(ast.parse(text)) if isinstance(node, ast.Call)]
    assert "input" not in [call.id for call in calls if isinstance(call, ast.Name)]
