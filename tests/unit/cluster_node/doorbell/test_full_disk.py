"""A server with a full disk is stopped after a while, and started again once there is space."""

from pathlib import Path

import pytest

from cluster_node.doorbell import full_disk

KILLED = [["kill", "--signal=KILL", "mysql"], ["stop", "mysql"]]
FULL, TIGHT, FREE = 0, 10 * 2**20, 2**30
Progress = tuple[str, int] | None


@pytest.fixture
def done(monkeypatch: pytest.MonkeyPatch) -> list[list[str]]:
    """Record the calls of systemctl."""
    calls: list[list[str]] = []
    monkeypatch.setattr(full_disk.subprocess, "run", lambda words, **_: calls.append(words[1:]))
    return calls


def messages(monkeypatch: pytest.MonkeyPatch, mark: Path, free: int, seen: list[Progress]) -> list[str]:
    """Check a server once a second, and return the messages. `seen` is the server's progress at each check."""
    server, stall, printed = full_disk.Server("mysql", lambda _: ("", 0)), full_disk.Stall(), []
    monkeypatch.setattr(full_disk, "free_bytes", lambda: free)
    for second, progress in enumerate(seen):
        monkeypatch.setattr(server, "progress", lambda full, progress=progress: progress if full else None)
        printed += [text] if (text := full_disk.check(server, str(mark), stall, float(second))) else []
    return printed


@pytest.mark.parametrize(
    ("free", "seen", "killed"),
    [
        (FULL, [("7", 5)] * 4, True),
        (FULL, [("7", 5)] * 3, False),  # not long enough
        (FULL, [(str(position), 5) for position in range(9)], False),  # it makes progress
        (FULL, [("7", 0)] * 9, False),  # no write waits, and it accepts reads
        (FULL, [None] * 9, False),  # it does not answer
        (FULL, [("7", 0)] * 9 + [("7", 1)] * 2, False),  # writes have just started to wait
        (TIGHT, [("7", 5)] * 9, False),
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
    printed = messages(monkeypatch, mark, free, seen)
    assert [text for text in printed if "stopped the server" in text] == printed
    assert (bool(printed), mark.exists(), done) == (killed, killed, KILLED if killed else [])


def test_a_killed_server_starts_when_there_is_free_space(
    monkeypatch: pytest.MonkeyPatch, done: list[list[str]], tmp_path: Path
) -> None:
    mark = tmp_path / "stopped"
    mark.touch()
    assert messages(monkeypatch, mark, FULL, [None] * 3) == messages(monkeypatch, mark, TIGHT, [None] * 3) == []
    printed = messages(monkeypatch, mark, FREE, [None] * 3)
    assert printed == ["there is free space again: started the server"]
    assert (done, mark.exists()) == ([["start", "--no-block", "mysql"]], False)


def test_a_server_that_was_started_without_space_is_killed_again(
    monkeypatch: pytest.MonkeyPatch, done: list[list[str]], tmp_path: Path
) -> None:
    mark = tmp_path / "stopped"
    mark.touch()
    assert messages(monkeypatch, mark, FULL, [("7", 5)] * 4)
    assert done == KILLED


def test_a_missing_data_directory_counts_as_full(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(full_disk, "DATA", str(tmp_path / "missing"))
    assert full_disk.free_bytes() == 0
