"""The rollback of files that logins depend on."""

import os
import subprocess
from types import SimpleNamespace

import pytest
from ansible_collections.cluster.core.plugins.module_utils import login_rollback


@pytest.fixture
def module(tmp_path, monkeypatch):
    """Return a module that runs the rollback script, but no command of systemd."""
    for name in ("TOKEN", "LOCK", "SCRIPT", "COPIES"):
        monkeypatch.setattr(login_rollback, name, str(tmp_path / "state" / name))
    (tmp_path / "units").mkdir()
    monkeypatch.setattr(login_rollback.rollback_timer, "UNITS", str(tmp_path / "units"))
    monkeypatch.setattr(login_rollback.file_digests, "DIGESTS", str(tmp_path / "files.json"))
    monkeypatch.setattr(login_rollback.ledger, "record_initial_state", lambda: None)
    return SimpleNamespace(
        run_command=lambda args: (subprocess.call(args) if args[0] == "/bin/sh" else 0, "", ""),
    )


def change(module, folder):
    """Change a file, a link and a directory, and create a file. Return the token."""
    (folder / "it's").write_text("old")
    (folder / "it's").chmod(0o440)
    (folder / "link").symlink_to("elsewhere")
    (folder / "home").mkdir(0o700)
    token = login_rollback.start(module, [str(folder / name) for name in ("it's", "link", "home", "new")], 60)
    for name in ("it's", "link", "new"):
        (folder / name).unlink(missing_ok=True)
        (folder / name).write_text("new")
    (folder / "home").chmod(0o750)
    return token


@pytest.mark.parametrize("trigger", ["timer", "boot", "next run"])
def test_an_unconfirmed_change_is_undone(module, tmp_path, trigger):
    token = change(module, tmp_path)
    assert list((tmp_path / "units").rglob("*.service"))
    if trigger == "next run":
        login_rollback.roll_back_pending(module)
    else:
        module.run_command(["/bin/sh", login_rollback.SCRIPT, token if trigger == "timer" else "files"])
    assert (tmp_path / "it's").read_text() == "old"
    assert [(tmp_path / name).stat().st_mode & 0o777 for name in ("it's", "home")] == [0o440, 0o700]
    assert os.fspath((tmp_path / "link").readlink()) == "elsewhere"
    assert not (tmp_path / "new").exists()
    assert not list((tmp_path / "units").rglob("*.service"))
    assert not login_rollback.cancel(module, token)


def test_a_confirmed_change_stays(module, tmp_path):
    token = change(module, tmp_path)
    assert login_rollback.cancel(module, token)
    module.run_command(["/bin/sh", login_rollback.SCRIPT, token])
    login_rollback.roll_back_pending(module)
    assert (tmp_path / "it's").read_text() == (tmp_path / "new").read_text() == "new"
    assert not list((tmp_path / "units").rglob("*.service"))


def test_a_file_that_was_never_replaced_is_not_touched(module, tmp_path):
    """Otherwise its service would be reloaded after a change that was rejected."""
    path = tmp_path / "config"
    path.write_text("old")
    before = path.stat().st_ino
    login_rollback.roll_back(module, login_rollback.start(module, [str(path)], 60))
    assert path.stat().st_ino == before
