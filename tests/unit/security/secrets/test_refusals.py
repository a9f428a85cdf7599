"""If the secrets cannot be read, a run stops before any change, and the error names the next step."""

import os
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

from cluster_cli.security.secrets.store import Secrets
from cluster_cli.security.secrets.vault import KEY_FILE_ENV
from tests import fork_server
from tests.fork_server import CLUSTER

LAB = "name: shop\nprovider: podman\nnetwork: {subnet: 10.89.121.0/24}\nnodes: {a: {}}\n"
DAMAGES: dict[str, tuple[Callable[[Path, Path], object], str]] = {
    "wrong key": (lambda _, key: key.write_text("another\n"), "the secrets cannot be decrypted"),
    "missing key": (lambda _, key: key.unlink(), "the vault key is missing"),
    "open key": (lambda _, key: key.chmod(0o644), "other users can read it"),
    "empty key": (lambda _, key: key.write_text(""), "it is empty"),
    "tampered": (
        lambda file, _: file.write_bytes(flip_bit(file.read_bytes())),
        "or the file is damaged",
    ),
    "cut short": (lambda file, _: file.write_bytes(file.read_bytes()[:300]), "or the file is damaged"),
    "not encrypted": (lambda file, _: file.write_text("db: x\n"), "the secrets are not encrypted"),
}


def flip_bit(data: bytes) -> bytes:
    """Return data with one changed bit in the middle."""
    return data[:500] + bytes([data[500] ^ 1]) + data[501:]


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    for name in ("CONFIG", "STATE"):
        monkeypatch.setenv(f"XDG_{name}_HOME", str(tmp_path / name.lower()))
    monkeypatch.setenv("PATH", str(CLUSTER.parent))  # if a run does not stop, it reports podman as missing
    shop = tmp_path / "shop"
    shop.mkdir()
    (shop / "topology.yml").write_text(LAB)
    Secrets.open(shop / "secrets.yml", "shop").ensure("operator_key", lambda: "the value of a secret")
    return shop


def run_cluster(*args: object) -> subprocess.CompletedProcess[str]:
    return fork_server.run(args, os.environ)


@pytest.mark.parametrize(
    ("verb", "damage"),
    [
        *(("up", damage) for damage in DAMAGES),
        *((verb, "wrong key") for verb in ("plan", "verify", "secrets list -C", "secrets rekey -C")),
        ("secrets rotate operator_key -C", "tampered"),
    ],
)
def test_a_run_without_its_secrets_stops_before_any_change(
    folder: Path, tmp_path: Path, verb: str, damage: str
) -> None:
    apply_damage, message = DAMAGES[damage]
    secrets, key = folder / "secrets.yml", tmp_path / "config" / "cluster" / "shop" / "vault-key"
    apply_damage(secrets, key)
    before = secrets.read_bytes()
    process = run_cluster(*verb.split(), folder)
    assert process.returncode == 1, process.stderr
    assert message in process.stderr
    assert "next:" in process.stderr
    assert "Traceback" not in process.stderr
    assert "the value of a secret" not in process.stderr + process.stdout
    assert secrets.read_bytes() == before
    assert not list(tmp_path.rglob("operator_ed25519*"))
    assert not key.with_name("vault-key.new").exists()


def test_a_run_with_readable_secrets_continues(folder: Path) -> None:
    process = run_cluster("up", folder)
    assert "podman" in process.stderr  # the run reached the step that needs the container engine


def test_secrets_are_listed_and_shown(folder: Path) -> None:
    listed = run_cluster("secrets", "-C", folder)
    assert listed.returncode == 0, listed.stderr
    assert "operator_key" in listed.stdout
    assert "the value of a secret" not in listed.stdout
    assert run_cluster("secrets", "show", "operator_key", "-C", folder).stdout == "the value of a secret\n"
    missing = run_cluster("secrets", "show", "nothing", "-C", folder)
    assert missing.returncode == 1
    assert "there is no secret called 'nothing'" in missing.stderr


def test_rekey_keeps_the_secrets(folder: Path) -> None:
    before = (folder / "secrets.yml").read_bytes()
    process = run_cluster("secrets", "rekey", "-C", folder)
    assert process.returncode == 0, process.stderr
    assert (folder / "secrets.yml").read_bytes() != before
    assert run_cluster("secrets", "show", "operator_key", "-C", folder).stdout == "the value of a secret\n"


def test_rekey_says_which_clusters_share_the_key(
    folder: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    key = tmp_path / "shared"
    key.write_bytes((tmp_path / "config/cluster/shop/vault-key").read_bytes())
    monkeypatch.setenv(KEY_FILE_ENV, str(key))
    other = tmp_path / "other"
    shutil.copytree(folder, other)
    text = (other / "topology.yml").read_text()
    (other / "topology.yml").write_text(text.replace("name: shop", "name: other"))
    assert run_cluster("secrets", "show", "operator_key", "-C", other).returncode == 0
    process = run_cluster("secrets", "rekey", "-C", folder)
    assert process.returncode == 0, process.stderr
    assert f"other ({other / 'secrets.yml'})" in process.stderr
    assert run_cluster("secrets", "show", "operator_key", "-C", other).stdout == "the value of a secret\n"
