"""A server with a full disk is stopped after a while, and started again once there is space."""

from pathlib import Path

import pytest

from cluster_node.doorbell import full_disk

KILLED = [["kill", "--signal=KILL", "mysql"], ["stop", "mysql"]]
FULL, ALMOST_FULL, FREE = 0, 10 * 2**20, 2**30
Progress = tuple[str, int] | None


@pytest.fixture
def done(monkeypatch: pytest.MonkeyPatch) -> list[list[str]]:
    """Record the calls of systemctl."""
    calls: list[list[str]] = []
    monkeypatch.setattr(full_disk.subprocess, "run", lambda args, **_: calls.append(args[1:]))
    return calls


def run_checks(monkeypatch: pytest.MonkeyPatch, mark: Path, free: int, samples: list[Progress]) -> list[str]:
    """Check a server once a second, and return the messages. `samples` holds its progress at each check."""
    server, stall, output = full_disk.Server("mysql", lambda _: ("", 0)), full_disk.StallDetector(), []
    monkeypatch.setattr(full_disk, "free_bytes", lambda: free)
    for second, progress in enumerate(samples):
        monkeypatch.setattr(server, "progress", lambda full, progress=progress: progress if full else None)
        output += [text] if (text := full_disk.check(server, str(mark), stall, float(second))) else []
    return output


@pytest.mark.parametrize(
    ("free", "seen", "killed"),
    [
        (FULL, [("7", 5)] * 4, True),
        (FULL, [("7", 5)] * 3, False),  # not long enough
        (FULL, [(str(position), 5) for position in range(9)], False),  # the server makes progress
        (FULL, [("7", 0)] * 9, False),  # no write waits, and the server accepts reads
        (FULL, [None] * 9, False),  # the server does not respond
        (FULL, [("7", 0)] * 9 + [("7", 1)] * 2, False),  # writes have just started to wait
        (ALMOST_FULL, [("7", 5)] * 9, False),
        (FREE, [("7", 5)] * 9, False),
    ],
)
def test_a_server_is_killed_if_writes_wait_for_space(
    monkeypatch: pytest.MonkeyPatch,
    done: list[list[str]],
    tmp_path: Path,
    free: int,
    seen: list[Progress],
    killed: bool,
) -> None:
    mark = tmp_path / "stopped"
    output = run_checks(monkeypatch, mark, free, seen)
    assert [text for text in output if "stopped the server" in text] == output
    assert (bool(output), mark.exists(), done) == (killed, killed, KILLED if killed else [])


def test_a_killed_server_starts_when_there_is_free_space(
    monkeypatch: pytest.MonkeyPatch, done: list[list[str]], tmp_path: Path
) -> None:
    mark = tmp_path / "stopped"
    mark.touch()
    assert (
        run_checks(monkeypatch, mark, FULL, [None] * 3)
        == run_checks(monkeypatch, mark, ALMOST_FULL, [None] * 3)
        == []
    )
    output = run_checks(monkeypatch, mark, FREE, [None] * 3)
    assert output == ["there is free space again: started the server"]
    assert (done, mark.exists()) == ([["start", "--no-block", "mysql"]], False)


def test_a_server_that_was_started_without_space_is_killed_again(
    monkeypatch: pytest.MonkeyPatch, done: list[list[str]], tmp_path: Path
) -> None:
    mark = tmp_path / "stopped"
    mark.touch()
    assert run_checks(monkeypatch, mark, FULL, [("7", 5)] * 4)
    assert done == KILLED


def test_a_missing_data_directory_counts_as_full(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(full_disk, "DATA_DIR", str(tmp_path / "missing"))
    assert full_disk.free_bytes() == 0
