"""What `up` does after a failure. One in a separate stage (MAY_FAIL) fails the run, but stops no other stage."""

from dataclasses import replace
from unittest.mock import MagicMock

import pytest

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import TaskEnded
from cluster_cli.operations.up import install_certificates, to_verify, up
from cluster_cli.render.stages import MAY_FAIL, STAGES, stages_for
from cluster_cli.runs.outcome import Outcome
from cluster_cli.runs.runner import Converged

GROUPS = {"base", "prometheus", "grafana"}


def failed(stage: str) -> Converged:
    return Converged(failures=(TaskEnded(stage, stage, "Install", "mon1", "failed", 1.0, "there is none"),))


def test_separate_stages_are_last() -> None:
    """Ansible skips nodes with failures, so later stages would be incomplete there."""
    names = [stage.name for stage in STAGES]
    assert set(names[-len(MAY_FAIL) :]) == MAY_FAIL


def test_a_failed_separate_stage_fails_the_run_and_stops_nothing() -> None:
    outcome = Outcome(failed("grafana"))
    assert (outcome.code, outcome.converged.failed) == (Exit.FAILED, True)
    assert (outcome.converged.stopped, outcome.done) == (False, True)


def test_any_other_failure_stops_the_run() -> None:
    both = Converged(failures=(*failed("grafana").failures, *failed("monitoring").failures))
    for converged in (failed("monitoring"), both, Converged(error="no"), Converged(interrupted=True)):
        assert converged.stopped
        assert not Outcome(converged).done


def test_a_run_with_an_unreachable_node_is_not_done() -> None:
    assert not Outcome(unreachable=[ClusterError("mon1 does not answer")]).done
    assert not Outcome(Converged(unreachable=("mon1",))).done
    assert Outcome().done


def test_installing_new_certificates_keeps_earlier_failures(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("cluster_cli.operations.up.converge", lambda *_, **__: Converged(changed=2))
    before = replace(failed("grafana"), changed=1, unreachable=("web1",))
    assert install_certificates(MagicMock(), before, ["lb1"]) == replace(before, changed=3)


def test_a_failed_separate_stage_is_not_verified() -> None:
    stages = stages_for(GROUPS)
    assert to_verify(stages, Converged(), GROUPS, everything=True) == ()
    assert to_verify(stages, failed("grafana"), GROUPS, everything=True) == ["base", "prometheus"]
    only = stages_for(GROUPS, ("grafana",))
    assert to_verify(only, Converged(), GROUPS, everything=False) == ["grafana"]
    assert to_verify(only, failed("grafana"), GROUPS, everything=False) is None
    assert to_verify((), Converged(), GROUPS, everything=False) == []


@pytest.mark.parametrize("lost", [(), ("web1",)])
def test_nodes_are_removed_only_if_no_node_was_lost(
    monkeypatch: pytest.MonkeyPatch, lost: tuple[str, ...]
) -> None:
    for name in ("make_secrets", "start_nodes", "contact_all", "inspect", "replace_services", "work_of"):
        monkeypatch.setattr(f"cluster_cli.operations.up.{name}", MagicMock())
    for name in ("keep_own_files", "forget", "record"):
        monkeypatch.setattr(f"cluster_cli.operations.up.{name}", MagicMock())
    run, remove = MagicMock(), MagicMock()
    monkeypatch.setattr("cluster_cli.operations.up.stages_for", lambda *_: ())
    monkeypatch.setattr("cluster_cli.operations.up.apply", lambda *_, **__: Converged(unreachable=lost))
    monkeypatch.setattr("cluster_cli.operations.up.remove", remove)
    up(run, verifying=False, to_remove=["web3"])
    postponed = [call.args[0].node for call in run.emit.call_args_list if "not removed" in call.args[0].text]
    assert (remove.called, postponed) == ((False, ["web3"]) if lost else (True, []))
