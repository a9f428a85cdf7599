"""Only a crashed node that fails while it catches up is restarted."""

import signal
from pathlib import Path

import pytest

from cluster_node.galera import catch_up

GROUP, NO_GROUP = "6d91c247-0337-11f2-9663-aee669aa3f9c", "00000000-0000-0000-0000-000000000000"
STATE = "# GALERA saved state\nversion: 2.1\nuuid:    {}\nseqno:   {}\nsafe_to_bootstrap: 0\n"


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
def test_when_the_server_is_killed(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, saved: str, states: list[str], killed: bool
) -> None:
    if saved:
        (tmp_path / "grastate.dat").write_text(saved)
    (tmp_path / "pid").write_text("74\n")
    answers = (state and f"wsrep_local_state_comment\t{state}\npid_file\t{tmp_path}/pid\n" for state in states)
    signals: list[tuple[int, int]] = []
    monkeypatch.setattr(catch_up, "STATE_FILE", tmp_path / "grastate.dat")
    monkeypatch.setattr(catch_up, "INTERVAL", 0)
    monkeypatch.setattr(catch_up, "output", lambda *_: next(answers))
    monkeypatch.setattr(catch_up.os, "kill", lambda *arguments: signals.append(arguments))
    catch_up.main()
    assert signals == ([(74, signal.SIGKILL)] if killed else [])
