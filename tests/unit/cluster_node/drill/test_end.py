"""If an injected fault cannot be ended, the error is reported, and ending the fault can be tried again."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from cluster_cli.operations.drills.node_fault import START_PROGRAM
from cluster_node.base.errors import RefusedError
from cluster_node.drill import fault, files, machine


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return the directory of an active fault."""
    path = tmp_path / "cluster-drill"
    path.mkdir()
    (path / "request.json").write_text(json.dumps({"fault": "stop", "units": ["mariadb"], "seconds": 0}))
    monkeypatch.setattr(fault, "DRILL_DIR", str(path))
    monkeypatch.setattr(fault, "REQUEST_FILE", str(path / "request.json"))
    return path


def refuse(_request: object) -> None:
    raise RefusedError("umount failed: busy")


def test_the_request_is_kept_until_the_fault_has_ended(
    folder: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(sys, "argv", ["program", "end"])
    monkeypatch.setitem(fault.FAULTS, "stop", fault.Fault(refuse, refuse))
    assert fault.main() == 1
    assert capsys.readouterr().err == "umount failed: busy\n"
    assert (folder / "request.json").exists()
    monkeypatch.setitem(fault.FAULTS, "stop", fault.Fault(refuse, lambda _: None))
    assert fault.main() == 0
    assert not folder.exists()


@pytest.mark.usefixtures("folder")
def test_only_a_refusal_marks_a_fault_as_impossible(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def fail(_request: object) -> None:
        raise OSError("no space left")

    monkeypatch.setattr(sys, "argv", ["program", "begin"])
    for begin, expected in ((refuse, "refused: umount failed: busy\n"), (fail, "no space left\n")):
        monkeypatch.setitem(fault.FAULTS, "stop", fault.Fault(begin, refuse))
        assert fault.main() == 1
        assert capsys.readouterr().err == expected


def test_the_other_steps_of_a_fault_are_ended_even_if_one_fails(monkeypatch: pytest.MonkeyPatch) -> None:
    ended: list[object] = []
    monkeypatch.setitem(fault.FAULTS, "stop", fault.Fault(refuse, refuse))
    monkeypatch.setitem(fault.FAULTS, "cut", fault.Fault(refuse, lambda request: ended.append(request["port"])))
    steps = [{"fault": "cut", "port": 1}, {"fault": "stop"}, {"fault": "cut", "port": 2}]
    with pytest.raises(RefusedError):
        fault.end_steps({"steps": steps})
    assert ended == [1, 2]


def test_a_file_that_stays_replaced_is_an_error(monkeypatch: pytest.MonkeyPatch) -> None:
    def run(*args: str) -> str:
        if args[0] == "umount":
            raise RefusedError("umount failed")
        return ""

    monkeypatch.setattr(files, "run", run)
    monkeypatch.setattr(files, "command_output", lambda *_: "")
    request = {"files": {"/etc/my.cnf": ""}, "units": ["mariadb"]}
    files.restore_originals(request)  # nothing is mounted: the fault has not begun, or has ended
    monkeypatch.setattr(files, "is_replaced", lambda _: True)
    with pytest.raises(RefusedError):
        files.restore_originals(request)


def test_a_mount_point_counts_as_replaced() -> None:
    assert files.is_replaced("/proc")
    assert not files.is_replaced(__file__)


def test_the_true_time_is_stored_before_the_clock_changes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The true time is stored before time synchronisation is stopped.

    Ending the fault restarts time synchronisation only if the stored time exists. If the time were stored later, a
    failure in between would leave time synchronisation stopped.
    """
    stored = tmp_path / "true-time"
    monkeypatch.setattr(machine, "BOOT_TIME_FILE", str(stored))
    monkeypatch.setattr(machine, "refuse_container", lambda: None)
    monkeypatch.setattr(machine.time, "clock_settime", lambda *_: None)
    was_stored: list[bool] = []
    monkeypatch.setattr(machine, "systemctl", lambda *_: was_stored.append(stored.exists()))
    machine.shift_clock({})
    assert was_stored == [True]


def test_a_new_fault_is_refused_if_the_previous_one_failed_to_end(folder: Path, tmp_path: Path) -> None:
    """A new fault is refused while the request file of an earlier fault still exists.

    The test runs the real program that starts a fault, but with temporary paths and fake systemd commands.
    """
    programs = tmp_path / "bin"
    programs.mkdir()
    (programs / "systemctl").write_text("#!/bin/sh\nexit 3\n")  # no fault is active
    (programs / "systemd-run").write_text(f"#!/bin/sh\necho 0 >{folder}/begun\n")
    for program in programs.iterdir():
        program.chmod(0o755)
    payload = {"files": {"__main__.py": ""}, "request": {"key": "secret"}, "limit": 1}
    text = START_PROGRAM.format(given=json.dumps(payload)).replace("/run/cluster-drill", str(folder))

    def start() -> subprocess.CompletedProcess[str]:
        args, path = [sys.executable, "-I", "-"], {"PATH": f"{programs}:{os.environ['PATH']}"}
        return subprocess.run(args, input=text, env=path, capture_output=True, text=True, timeout=20, check=False)

    assert "an earlier fault has not ended" in start().stderr
    (folder / "request.json").unlink()
    assert start().returncode == 0
    assert (folder / "request.json").stat().st_mode & 0o077 == 0
