"""On a standby, a new copy of the database replaces the old data. The old data is moved aside, not deleted."""

from pathlib import Path

import pytest

from cluster_node.standby import copy, units


def test_the_previous_data_is_kept(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    commands = list[tuple[str, ...]]()
    monkeypatch.setattr(copy, "run", lambda *args: commands.append(args) or "")
    (home / "incoming").mkdir()
    assert copy.put_in_place("main", str(home / "incoming")) == ""
    assert commands == []  # after the first copy, the Ansible role starts the server
    (home / "data/old").touch()
    (home / "incoming").mkdir()
    aside = Path(copy.put_in_place("main", str(home / "incoming")))
    assert (aside / "old").exists()
    assert list((home / "data").iterdir()) == []
    assert [args[1] for args in commands] == ["stop", "start"]


def test_units_of_unlisted_databases_are_stopped(monkeypatch: pytest.MonkeyPatch) -> None:
    commands = list[tuple[str, ...]]()
    listed = "mariadb@main.service loaded active running\ncluster-standby@old.service loaded active running\n"
    monkeypatch.setattr(units, "read_settings", lambda: {"databases": [{"name": "main"}]})
    monkeypatch.setattr(units, "run", lambda *args: commands.append(args) or listed)
    assert units.stop_obsolete_units() == ["cluster-standby@old.service"]
    assert commands[-1] == ("systemctl", "disable", "--now", "cluster-standby@old.service")
