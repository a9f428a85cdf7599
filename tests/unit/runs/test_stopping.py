"""An Ansible run stops if it receives a signal or loses its lock."""

import os
import signal
import threading
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.cluster.core.plugins.callback.stop_between_tasks import has_expired

from cluster_cli.base.events import Event, Step
from cluster_cli.runs import stopping as brake
from cluster_cli.runs.interruption import interrupt_on_signals
from tests.e2e.support.command import wait_for

SECONDS = 1000


@pytest.fixture
def fitted(tmp_path: Path) -> Iterator[tuple[brake.StopController, list[str]]]:
    """Yield a handler for the signals of this process, and the list in which its messages are collected."""
    messages: list[str] = []

    def emit(event: Event) -> None:
        messages.append(event.text if isinstance(event, Step) else "")

    handler = brake.StopController(tmp_path / "stop", emit)
    before = signal.signal(signal.SIGHUP, signal.SIG_DFL)  # under nohup, the handler would leave SIGHUP ignored
    with handler.handling_signals():
        yield handler, messages
    signal.signal(signal.SIGHUP, before)


def test_the_first_ctrl_c_stops_after_the_task_and_the_second_stops_at_once(
    fitted: tuple[brake.StopController, list[str]],
) -> None:
    """After the first Ctrl-C, the task has no time limit, because the user can press Ctrl-C again."""
    handler, messages = fitted
    os.kill(os.getpid(), signal.SIGINT)
    assert handler.stop_file.exists()
    assert not handler.must_stop_now
    assert handler.limit == float("inf")
    os.kill(os.getpid(), signal.SIGINT)
    assert handler.must_stop_now
    handler.emit_messages()
    assert messages == ["stopping after the current task; Ctrl-C again stops at once", "stopping now"]


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGHUP])
def test_other_signals_give_the_task_a_time_limit(
    fitted: tuple[brake.StopController, list[str]], number: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    """After SIGTERM or SIGHUP, the running task gets a time limit.

    Unlike with Ctrl-C, no user is present who could send a second signal to stop the task at once.
    """
    handler, _ = fitted
    os.kill(os.getpid(), number)
    assert not handler.must_stop_now
    deadline = time.monotonic() + brake.UNATTENDED_SECONDS
    monkeypatch.setattr(brake, "monotonic", lambda: deadline)
    assert handler.must_stop_now


def test_a_signal_can_be_reported_while_a_job_writes_to_the_journal(tmp_path: Path) -> None:
    journal_lock, acquired = threading.Lock(), []
    handler = brake.StopController(tmp_path / "stop", lambda _: acquired.append(journal_lock.acquire(timeout=10)))

    def job() -> None:
        with journal_lock:
            signal.pthread_kill(threading.get_ident(), signal.SIGINT)  # the kernel may choose any thread
            wait_for("the signal", handler.stop_file.exists, 10, every=0.01)

    handler.run_all([job])
    assert acquired == [True]


def test_an_exception_in_one_job_stops_the_others_first(tmp_path: Path) -> None:
    handler, stopped = brake.StopController(tmp_path / "stop", lambda _: None), threading.Event()

    def long_job() -> None:
        wait_for("the request to stop", lambda: handler.must_stop_now, 10, every=0.01)
        stopped.set()

    def failing_job() -> None:
        raise OSError("the disk is full")

    with pytest.raises(OSError, match="the disk is full"):
        handler.run_all([long_job, failing_job])
    assert stopped.is_set()


def test_sigterm_outside_ansible_interrupts_as_ctrl_c_does() -> None:
    """SIGTERM raises KeyboardInterrupt, so that the run can clean up. Under nohup, SIGHUP is still ignored."""
    before = signal.signal(signal.SIGHUP, signal.SIG_IGN)
    try:
        with interrupt_on_signals():
            os.kill(os.getpid(), signal.SIGHUP)
        with pytest.raises(KeyboardInterrupt), interrupt_on_signals():
            os.kill(os.getpid(), signal.SIGTERM)
    finally:
        signal.signal(signal.SIGHUP, before)


def test_ansible_stops_when_the_lease_has_expired(tmp_path: Path) -> None:
    """If the lease (the run's time-limited lock) is lost or has expired, the run stops before the next task."""
    now, lease = time.clock_gettime(time.CLOCK_BOOTTIME), tmp_path / "lease"
    for until, ended in ((now + SECONDS, False), (now - 1, True), (0, True)):
        lease.write_text(str(until))
        assert has_expired(lease, timeout=0) is ended
