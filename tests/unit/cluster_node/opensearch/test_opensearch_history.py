"""Only a node that has never been in a cluster may form one, and only until it has joined."""

import shutil
import subprocess
from pathlib import Path

import pytest

from cluster_node.opensearch import history


@pytest.fixture
def state(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> dict[str, str | None]:
    """Return the server's answer about its state, which a test can change."""
    answer: dict[str, str | None] = {"state": None}
    monkeypatch.setattr(history, "DATA", tmp_path / "data")
    monkeypatch.setattr(history, "status", lambda _: answer)
    monkeypatch.setattr(history, "systemctl", lambda *args: subprocess.CompletedProcess(args, 0, "0", ""))
    return answer


@pytest.mark.usefixtures("state")
def test_a_node_remembers_its_cluster_until_it_loses_its_data() -> None:
    assert history.look("/opt/new") == {"joined": False, "recorded": False, "runs": False}
    history.first_start()
    (history.DATA / "several").mkdir()
    assert (history.DATA / "first-start").exists()
    assert not history.look("/opt/new")["joined"]
    history.joined()
    assert history.look("/opt/new")["joined"]
    shutil.rmtree(history.DATA / "several")
    assert not history.look("/opt/new")["joined"]
    assert not (history.DATA / "first-start").exists()


@pytest.mark.parametrize(("folder", "joined"), [("several", True), ("single", False)])
def test_a_member_without_a_record_has_joined(state: dict[str, str | None], folder: str, joined: bool) -> None:
    (history.DATA / folder).mkdir(parents=True)
    state["state"] = "member"
    assert history.look("/opt/new")["joined"] is joined
