"""Tests for how `up` handles failures.

A run consists of stages, each of which runs one playbook. A failure in a non-blocking stage (STAGES_THAT_MAY_FAIL)
fails the run, but does not stop the other stages.
"""

from dataclasses import replace
from unittest.mock import MagicMock

import pytest

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import TaskEnded
from cluster_cli.operations.up import install_certificates, roles_to_verify, up
from cluster_cli.render.stages import STAGES, STAGES_THAT_MAY_FAIL, stages_for
from cluster_cli.runs.outcome import Outcome
from cluster_cli.runs.runner import ConvergeResult

GROUPS = {"base", "prometheus", "grafana"}


def failed_stage(stage: str) -> ConvergeResult:
    return ConvergeResult(failures=(TaskEnded(stage, stage, "Install", "mon1", "failed", 1.0, "there is none"),))


def test_non_blocking_stages_are_last() -> None:
    """The non-blocking stages come after all other stages.

    After a failure on a node, Ansible skips that node. So an earlier non-blocking stage would block later stages.
    """
    names = [stage.name for stage in STAGES]
    assert set(names[-len(STAGES_THAT_MAY_FAIL) :]) == STAGES_THAT_MAY_FAIL


def test_a_failed_non_blocking_stage_fails_the_run_but_does_not_stop_it() -> None:
    outcome = Outcome(failed_stage("grafana"))
    assert (outcome.code, outcome.converged.failed) == (Exit.FAILED, True)
    assert (outcome.converged.stopped, outcome.done) == (False, True)


def test_any_other_failure_stops_the_run() -> None:
    both = ConvergeResult(failures=(*failed_stage("grafana").failures, *failed_stage("monitoring").failures))
    for converged in (
        failed_stage("monitoring"),
        both,
        ConvergeResult(error="no"),
        ConvergeResult(interrupted=True),
    ):
        assert converged.stopped
        assert not Outcome(converged).done


def test_a_run_with_an_unreachable_node_is_not_done() -> None:
    assert not Outcome(unreachable=[ClusterError("mon1 does not answer")]).done
    assert not Outcome(ConvergeResult(unreachable=("mon1",))).done
    assert Outcome().done


def test_installing_new_certificates_keeps_earlier_failures(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("cluster_cli.operations.up.converge", lambda *_, **__: ConvergeResult(changed=2))
    before = replace(failed_stage("grafana"), changed=1, unreachable=("web1",))
    assert install_certificates(MagicMock(), before, ["lb1"]) == replace(before, changed=3)


def test_a_failed_non_blocking_stage_is_not_verified() -> None:
    stages = stages_for(GROUPS)
    assert roles_to_verify(stages, ConvergeResult(), GROUPS, all_stages=True) == ()
    assert roles_to_verify(stages, failed_stage("grafana"), GROUPS, all_stages=True) == ["base", "prometheus"]
    selected = stages_for(GROUPS, ("grafana",))
    assert roles_to_verify(selected, ConvergeResult(), GROUPS, all_stages=False) == ["grafana"]
    assert roles_to_verify(selected, failed_stage("grafana"), GROUPS, all_stages=False) is None
    assert roles_to_verify((), ConvergeResult(), GROUPS, all_stages=False) == []


@pytest.mark.parametrize("lost", [(), ("web1",)])
def test_nodes_are_removed_only_if_no_node_was_unreachable(
    monkeypatch: pytest.MonkeyPatch, lost: tuple[str, ...]
) -> None:
    for name in (
        "refuse_bad_inputs",
        "confirm_before_creating",
        "record_secrets",
        "record_holdings",
        "make_secrets",
        "start_nodes",
        "contact_all",
        "inspect_nodes",
        "require_consent",
        "plan_work",
    ):
        monkeypatch.setattr(f"cluster_cli.operations.up.{name}", MagicMock())
    for name in ("back_up_own_files", "delete_records", "record_applied_roles"):
        monkeypatch.setattr(f"cluster_cli.operations.up.{name}", MagicMock())
    run, remove = MagicMock(), MagicMock()
    run.workspace.topology.system.bundle = None
    monkeypatch.setattr("cluster_cli.operations.up.stages_for", lambda *_: ())
    monkeypatch.setattr("cluster_cli.operations.up.apply", lambda *_, **__: ConvergeResult(unreachable=lost))
    monkeypatch.setattr("cluster_cli.operations.up.remove", remove)
    up(run, verifying=False, to_remove=["web3"])
    postponed = [call.args[0].node for call in run.emit.call_args_list if "not removed" in call.args[0].text]
    assert (remove.called, postponed) == ((False, ["web3"]) if lost else (True, []))
