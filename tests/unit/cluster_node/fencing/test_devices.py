"""The answers of fence agents become plain words, without a secret."""

from pathlib import Path

import pytest

from cluster_node.fencing import devices


@pytest.fixture(autouse=True)
def places(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("FOLDER", "PACEMAKER_SECRETS", "AGENTS"):
        monkeypatch.setattr(devices, name, tmp_path)


def device(folder: Path, script: str, name: str = "pdu") -> devices.Device:
    (folder / name).mkdir()
    (folder / name / "token").write_text("s3cret\n")
    (folder / f"fence_{name}").write_text(f"#!/bin/sh\n{script}\n")
    (folder / f"fence_{name}").chmod(0o700)
    agent = {"id": name, "agent": f"fence_{name}", "plugs": {"n2": "7"}}
    return {**agent, "params": {}, "files": [], "secrets": {"token": "pdu_token"}}


def test_a_failure_names_the_secret_and_hides_its_value(tmp_path: Path) -> None:
    is_good, text = devices.ask(device(tmp_path, "grep token >&2; exit 1"), "n2", [])
    assert not is_good
    assert "the password may be wrong (the secret pdu_token)" in text
    assert "token=********" in text


def test_a_running_node_cannot_be_off(tmp_path: Path) -> None:
    off = device(tmp_path, "exit 2")
    assert devices.ask(off, "n2", ["n1"]) == (True, "n2 is off")
    assert devices.ask(off, "n2", ["n1", "n2"])[0] is False


def test_two_power_supplies_are_both_off_before_one_is_on(tmp_path: Path) -> None:
    level = [device(tmp_path, f"echo {name} $(grep action) >>{tmp_path}/calls", name) for name in "ab"]
    assert devices.reset({"devices": level}, "n2", ["a", "b"]) == 0
    assert (tmp_path / "calls").read_text().replace("action=", "") == "a off\nb off\na on\nb on\n"
