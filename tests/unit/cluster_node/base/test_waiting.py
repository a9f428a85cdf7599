"""Programs on nodes wait with a time limit, and write metrics at an interval."""

import subprocess
from pathlib import Path

import pytest

from cluster_node.base import reporter
from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for, wait_for_start


def test_waiting_for_a_condition_times_out() -> None:
    results = [False, False, True]
    wait_for(lambda: results.pop(0), 5, "never", period=0)
    assert not results
    with pytest.raises(RefusedError, match="it does not start"):
        wait_for(lambda: False, 0, "it does not start", period=0)


@pytest.mark.parametrize(
    ("command", "answer"), [(["false"], None), (["sleep", "60"], None), (["sleep", "60"], "ok")]
)
def test_a_server_that_does_not_start_is_stopped(command: list[str], answer: str | None) -> None:
    with subprocess.Popen(command) as process:
        if answer:
            assert wait_for_start(process, lambda: answer, 5, lambda: "") == answer
            assert process.poll() is None
            process.kill()
        else:
            with pytest.raises(RefusedError, match="its last message"):
                wait_for_start(process, lambda: answer, 0.1, lambda: "its last message")
            assert process.returncode is not None


def test_metrics_are_written_periodically(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    written: list[str] = []

    def sleep(seconds: float) -> None:
        written.append((tmp_path / "metrics.prom").read_text())
        if len(written) == 2:
            raise InterruptedError(str(seconds))

    monkeypatch.setattr(reporter.time, "sleep", sleep)
    with pytest.raises(InterruptedError, match="15"):
        reporter.report_periodically(str(tmp_path / "metrics.prom"), 15, lambda: f"up {len(written)}\n")
    assert written == ["up 0\n", "up 1\n"]
