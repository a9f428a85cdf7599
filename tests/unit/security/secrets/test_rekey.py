"""If rekeying is killed at any point, the secrets stay readable, and the next call finishes the job."""

import os
from collections.abc import Iterator
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.security.secrets import rekey as module
from cluster_cli.security.secrets.rekey import rekey
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.security.secrets.vault import KEY_FILE_ENV


class Killed(BaseException):
    """Raised to simulate SIGKILL, which allows no cleanup."""


@pytest.fixture(autouse=True)
def config(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    monkeypatch.delenv(KEY_FILE_ENV, raising=False)
    return tmp_path / "config"


@pytest.fixture
def secrets(tmp_path: Path) -> Secrets:
    store = Secrets.open(tmp_path / "shop" / "secrets.yml", "shop")
    store.ensure("db", lambda: "the value")
    return store


def key_path(config: Path) -> Path:
    return config / "cluster" / "shop" / "vault-key"


def leftovers(folder: Path) -> set[str]:
    return {path.name for path in folder.iterdir() if ".old-" not in path.name}


def test_rekey_keeps_the_values_and_disables_the_old_key(secrets: Secrets, config: Path) -> None:
    old, encrypted = key_path(config).read_text(), secrets.path.read_bytes()
    assert rekey(secrets) == key_path(config)
    assert secrets.get("db") == "the value"
    assert key_path(config).read_text() != old
    assert leftovers(key_path(config).parent) == {"vault-key"}
    assert key_path(config).stat().st_mode & 0o777 == 0o600
    key_path(config).write_text(old)
    with pytest.raises(ClusterError, match="cannot be decrypted"):
        secrets.get("db")
    secrets.path.write_bytes(encrypted)
    assert secrets.get("db") == "the value"


def test_other_files_with_an_old_key_stay_readable(secrets: Secrets, config: Path) -> None:
    """After two rekeys, data that was encrypted with either of the old vault keys can still be decrypted.

    The old keys are kept because the user might have encrypted other files with them, such as a TLS private key.
    """
    encrypted = [secrets.encryptor.encrypt(b"first", Path("none"))]
    rekey(secrets)
    encrypted.append(secrets.encryptor.encrypt(b"second", Path("none")))
    rekey(secrets)
    assert [secrets.encryptor.decrypt(item, Path("tls.key")) for item in encrypted] == [b"first", b"second"]
    old = list(key_path(config).parent.glob("vault-key.old-*"))
    assert [path.stat().st_mode & 0o777 for path in old] == [0o600, 0o600]


def test_two_clusters_can_share_a_key_file(secrets: Secrets, monkeypatch: pytest.MonkeyPatch) -> None:
    key = secrets.path.parent / "key"
    key.write_text("my own key\n")
    monkeypatch.setenv(KEY_FILE_ENV, str(key))
    a, b = (Secrets.open(secrets.path.with_name(f"{name}.yml"), name) for name in "ab")
    for item in (a, b):
        item.ensure("db", lambda: "the value")

    def kill(_: object) -> None:
        raise Killed

    with monkeypatch.context() as patch:
        patch.setattr(module, "install_new_key", kill)
        with pytest.raises(Killed):
            rekey(a)
    rekey(b)
    assert (a.get("db"), b.get("db")) == ("the value", "the value")
    rekey(a)
    assert (a.get("db"), b.get("db")) == ("the value", "the value")


STEPS = ("replace", "encrypt", "decrypt", "install_new_key", "sync_directory", "can_decrypt")


def kill_points(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Simulate that `rekey` is killed before or after one of its calls. Each iteration kills it a little later."""
    real = {name: getattr(module, name) for name in STEPS}
    for limit in range(20):
        calls = 0

        def wrap(name: str, limit: int = limit):  # type: ignore[no-untyped-def]
            def wrapped(*args):  # type: ignore[no-untyped-def]
                nonlocal calls
                for moment in ("before", "after"):
                    calls += 1
                    if calls > limit:
                        raise Killed(name, moment)
                    if moment == "before":
                        result = real[name](*args)
                return result

            return wrapped

        for name in STEPS:
            monkeypatch.setattr(module, name, wrap(name))
        yield
        for name in STEPS:
            monkeypatch.setattr(module, name, real[name])


def test_a_kill_at_any_point_loses_nothing(secrets: Secrets, monkeypatch: pytest.MonkeyPatch) -> None:
    kills = 0
    for _ in kill_points(monkeypatch):
        try:
            rekey(secrets)
        except Killed:
            kills += 1
        monkeypatch.undo()
        monkeypatch.setenv("XDG_CONFIG_HOME", str(secrets.path.parents[1] / "config"))
        assert secrets.get("db") == "the value"
        secrets.ensure(f"made{kills}", lambda: "in between")
        assert secrets.get("db") == "the value"
    assert kills > 8
    rekey(secrets)
    assert secrets.get(f"made{kills}") == "in between"
    assert leftovers(key_path(secrets.path.parents[1] / "config").parent) == {"vault-key"}


def test_an_interrupted_rekey_is_finished(secrets: Secrets, config: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def kill(_: object) -> None:
        raise Killed

    with monkeypatch.context() as patch:
        patch.setattr(module, "install_new_key", kill)
        with pytest.raises(Killed):
            rekey(secrets)
    encrypted, new_key = secrets.path.read_bytes(), key_path(config).with_name("vault-key.new").read_text()
    rekey(secrets)
    assert secrets.path.read_bytes() == encrypted
    assert key_path(config).read_text() == new_key


def test_a_key_file_behind_a_link_is_replaced(secrets: Secrets, monkeypatch: pytest.MonkeyPatch) -> None:
    key, link = secrets.path.parent / "key", secrets.path.parent / "link"
    key.write_text("my own key\n")
    link.symlink_to(key)
    monkeypatch.setenv(KEY_FILE_ENV, str(link))
    named = Secrets.open(secrets.path.with_name("other.yml"), "shop")
    named.ensure("db", lambda: "the value")
    assert rekey(named) == key
    assert link.is_symlink()
    assert key.read_text() != "my own key\n"
    assert Secrets.open(named.path, "shop").get("db") == "the value"


def rekey_error(secrets: Secrets) -> str:
    with pytest.raises(ClusterError) as caught:
        rekey(secrets)
    assert caught.value.hint
    return str(caught.value)


def test_a_key_from_a_helper_program_cannot_be_replaced(secrets: Secrets, monkeypatch: pytest.MonkeyPatch) -> None:
    helper = secrets.path.parent / "helper"
    helper.write_text("#!/bin/sh\necho from-the-store\n")
    helper.chmod(0o755)
    monkeypatch.setenv(KEY_FILE_ENV, str(helper))
    before = secrets.path.read_bytes()
    assert "ansible-vault rekey" in rekey_error(Secrets.open(secrets.path, "shop"))
    assert secrets.path.read_bytes() == before


def test_missing_secrets_and_a_wrong_key_are_errors(secrets: Secrets, config: Path, tmp_path: Path) -> None:
    assert "there are no secrets yet" in rekey_error(Secrets.open(tmp_path / "none.yml", "shop"))
    key_path(config).write_text("another")
    assert "cannot be decrypted" in rekey_error(secrets)
    assert leftovers(key_path(config).parent) == {"vault-key"}


@pytest.mark.skipif(os.geteuid() == 0, reason="root may write anywhere")
def test_an_unwritable_directory_is_an_error(secrets: Secrets, config: Path) -> None:
    key_path(config).parent.chmod(0o500)
    assert "the old key is still valid" in rekey_error(secrets)
