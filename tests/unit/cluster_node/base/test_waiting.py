"""Programs on nodes wait with a time limit, and write metrics at an interval."""

import subprocess

import pytest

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
