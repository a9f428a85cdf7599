"""A Galera node that fails to catch up after a crash is restarted without its data.

The old data is moved aside, not deleted. If the data cannot be moved, the node is not restarted.
"""

import shutil
import signal
from pathlib import Path
from types import SimpleNamespace

import pytest

from cluster_node.galera import catch_up

GROUP, NO_GROUP = "6d91c247-0337-11f2-9663-aee669aa3f9c", "00000000-0000-0000-0000-000000000000"
STATE = "# GALERA saved state\nversion: 2.1\nuuid:    {}\nseqno:   {}\nsafe_to_bootstrap: 0\n"
FILES = {"ibdata1", "mysql/db.MAD", "shop/orders.ibd"}


@pytest.fixture
def data(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    for name in FILES:
        (tmp_path / "data" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "data" / name).write_text(name)
    monkeypatch.setattr(catch_up, "DATA_DIR", tmp_path / "data")
    return tmp_path / "data"


@pytest.fixture
def signals(monkeypatch: pytest.MonkeyPatch) -> list[int]:
    sent: list[int] = []
    monkeypatch.setattr(catch_up.os, "kill", lambda pid, number: sent.append(number) if pid == 74 else None)
    return sent


def files(folder: Path) -> set[str]:
    return {str(path.relative_to(folder)) for path in folder.rglob("*") if path.is_file()}


@pytest.mark.parametrize(
    ("saved", "states", "killed"),
    [
        (STATE.format(GROUP, -1), ["", "Joining", "Inconsistent"], True),
        (STATE.format(GROUP, -1), ["", "Joined", "Synced", "Inconsistent"], False),
        (STATE.format(GROUP, 109185), ["Inconsistent"], False),  # after a normal shutdown
        (STATE.format(NO_GROUP, -1), ["Inconsistent"], False),  # this start has already fetched a full copy
        ("", ["Inconsistent"], False),
    ],
)
def test_only_a_crashed_server_that_fails_to_catch_up_is_killed(
    data, signals, monkeypatch, saved, states, killed
) -> None:
    if saved:
        (data / "grastate.dat").write_text(saved)
    (data.parent / "pid").write_text("74\n")
    outputs = (state and f"wsrep_local_state_comment\t{state}\npid_file\t{data.parent}/pid\n" for state in states)
    monkeypatch.setattr(catch_up, "INTERVAL", 0)
    monkeypatch.setattr(catch_up, "command_output", lambda *_: next(outputs))
    catch_up.main()
    assert signals == ([signal.SIGSTOP, signal.SIGKILL] if killed else [])


@pytest.mark.usefixtures("signals")
def test_the_data_is_kept_next_to_data_that_was_set_aside_earlier(data: Path) -> None:
    (data / "cluster-aside/before-1").mkdir(parents=True)
    kept = catch_up.restart_without_data(74)
    assert files(kept) == FILES
    assert set(data.iterdir()) == {kept.parent}
    assert set(kept.parent.iterdir()) == {kept, data / "cluster-aside/before-1"}


def test_nothing_changes_on_a_full_disk(data: Path, signals: list[int], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=1))
    with pytest.raises(SystemExit, match="no room"):
        catch_up.restart_without_data(74)
    assert (files(data), signals) == (FILES, [])


@pytest.mark.parametrize("name", ["ibdata1", "mysql", "shop"])
def test_a_failed_move_is_undone(data: Path, signals: list[int], monkeypatch, name: str) -> None:
    def rename(source: Path, target: Path) -> None:
        if source == data / name:
            raise PermissionError(name)
        source.replace(target)

    monkeypatch.setattr(Path, "rename", rename)
    with pytest.raises(SystemExit, match="cannot set the old data aside"):
        catch_up.restart_without_data(74)
    assert (files(data), signals) == (FILES, [signal.SIGSTOP, signal.SIGCONT])
