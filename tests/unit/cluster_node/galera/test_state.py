"""The state of a member of a Galera group."""

import subprocess
from pathlib import Path

import pytest

from cluster_node.galera import state


def test_a_server_that_refuses_the_client_is_an_error(monkeypatch: pytest.MonkeyPatch) -> None:
    """If the refusal were ignored, the server would seem to be outside its group, and would be stopped."""
    refusal = "ERROR 2026 (HY000): TLS/SSL error: unable to get local issuer certificate"
    monkeypatch.setattr(state, "run", lambda *args: subprocess.CompletedProcess(args, 1, "", refusal))
    with pytest.raises(SystemExit, match="unable to get local issuer certificate"):
        state.server_status()
    missing = "ERROR 2002 (HY000): Can't connect"
    monkeypatch.setattr(state, "run", lambda *args: subprocess.CompletedProcess(args, 1, "", missing))
    assert state.server_status() == {}


GROUP = "6f1b6f9a-8f0c-5f6f-9a53-0a4a52f0c0de"


def position(monkeypatch: pytest.MonkeyPatch, folder: Path, saved: str, output: str) -> tuple[str, int]:
    """Return the position of a stopped server.

    Args:
        saved: The content of its state file.
        output: What the server prints when it recovers the position from its data.
    """
    (folder / "grastate.dat").write_text(saved)
    monkeypatch.setattr(state, "STATE_FILE", str(folder / "grastate.dat"))
    monkeypatch.setattr(state, "SST_MARKER", str(folder / "sst_in_progress"))
    monkeypatch.setattr(state, "run", lambda *args: subprocess.CompletedProcess(args, 1, "", output))
    return state.stored_position()


def test_an_unknown_position_is_an_error(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """If an unknown position counted as -1, a node with older data would start the group."""
    for saved in (f"uuid: {GROUP}\nseqno: -1\n", ""):  # after a crash; after a crash on a full disk
        with pytest.raises(SystemExit, match="last transaction.*aria control file"):
            position(monkeypatch, tmp_path, saved, "[ERROR] Can't lock aria control file\n[ERROR] Aborting\n")
        output = f"[Note] WSREP: Recovered position: {GROUP}:42\n"
        assert position(monkeypatch, tmp_path, saved, output) == (GROUP, 42)


def test_an_interrupted_copy_counts_as_the_oldest_data(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """The server cannot read its position from partially copied data, so the position counts as -1.

    An error would be wrong here, because it would keep the other nodes from starting the group.
    """
    (tmp_path / "sst_in_progress").touch()
    assert position(monkeypatch, tmp_path, f"uuid: {GROUP}\nseqno: -1\n", "[ERROR] Aborting") == (GROUP, -1)
