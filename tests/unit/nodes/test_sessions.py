"""A session runs several programs in one process. In these tests, that process is a local interpreter."""

from collections.abc import Iterator

import pytest

from cluster_cli.contract.host import Host
from cluster_cli.nodes import sessions, ssh

NODE = Host("web1", "10.0.0.1", (), {})
PID = "import os\nprint(os.getpid())"


@pytest.fixture(autouse=True)
def _local(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.setattr(ssh, "argv", lambda *_: ["sh", "-c"])
    monkeypatch.setattr(ssh, "run", lambda host, *_, **__: ssh.CommandResult(host.name, 0, "a new process", ""))
    yield
    sessions.close([NODE])


def begin_session(command: str = sessions.INTERPRETER_COMMAND, program: str = PID) -> ssh.CommandResult:
    return sessions.open_session(NODE, command, program, timeout=5)


def test_all_programs_run_in_one_process() -> None:
    first = begin_session(f"echo hello; {sessions.INTERPRETER_COMMAND}")
    assert first.out == f"hello\n{sessions.run(NODE, PID).out}"
    assert sessions.run(NODE, "import sys\nprint(repr(sys.stdin.read()))").out == "''\n"
    failed = sessions.run(NODE, "1 / 0")
    assert (failed.rc, failed.err.splitlines()[-1]) == (1, "ZeroDivisionError: division by zero")


def test_a_command_that_starts_no_interpreter_returns_its_own_result() -> None:
    assert begin_session("echo no-python; echo why >&2; exit 3") == ssh.CommandResult(
        "web1", 3, "no-python\n", "why\n"
    )
    assert sessions.run(NODE, PID).out == "a new process"


def test_a_program_is_not_repeated_if_the_connection_is_lost() -> None:
    begin_session()
    assert sessions.run(NODE, "import os\nos._exit(1)").rc == 255
    assert sessions.run(NODE, PID).out == "a new process"


def test_a_program_is_stopped_after_its_timeout() -> None:
    begin_session()
    assert sessions.run(NODE, "import time\ntime.sleep(9)", timeout=0.2).rc == 124
    assert sessions.run(NODE, PID).out == "a new process"


def test_a_suspended_session_is_opened_again_by_the_next_program(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ssh, "as_root", lambda _, command: command)
    before = begin_session().out
    with sessions.suspended([NODE]):
        assert sessions.run(NODE, PID).out == "a new process"
    after = sessions.run(NODE, PID).out
    assert int(after) != int(before)
    assert sessions.run(NODE, PID).out == after
    with sessions.suspended([NODE]):
        pass
    sessions.close([NODE])
    assert sessions.run(NODE, PID).out == "a new process"


def test_a_node_that_accepted_the_login_gets_more_time() -> None:
    slow_program = "import time\ntime.sleep(1.5)"
    assert (
        sessions.open_session(
            NODE, f"echo hello; {sessions.INTERPRETER_COMMAND}", slow_program, timeout=1, after_login=30
        ).rc
        == 0
    )
    timed_out = sessions.open_session(
        NODE, sessions.INTERPRETER_COMMAND, slow_program, timeout=0.2, after_login=30
    )
    assert (timed_out.rc, timed_out.err) == (124, "no answer within 0.2 s")
