"""Tests for secrets that are stored in a file encrypted with sops.

Secret values are passed to sops only through pipes. Changing the encryption key is left to sops. If sops fails,
its error message is shown.
"""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import ClusterPaths
from cluster_cli.security.secrets.rekey import rekey
from cluster_cli.security.secrets.store import Secrets

# This fake accepts the arguments of sops 3.9 (https://getsops.io/docs/), records them, and reverses its input.
FAKE_SOPS = """\
#!{python}
import json, pathlib, sys
given = sys.stdin.buffer.read()
with open({log!r}, "a") as log:
    log.write(json.dumps({{"argv": sys.argv[1:], "cwd": str(pathlib.Path.cwd())}}) + "\\n")
rest = [word for word in sys.argv[1:] if word not in ("yaml", {file!r})]
encrypting = rest == ["--encrypt", "--filename-override", "--input-type", "--output-type", "/dev/stdin"]
decrypting = rest == ["--decrypt", "--input-type", "--output-type", "/dev/stdin"]
if pathlib.Path({log!r} + ".locked").exists():
    sys.exit("Failed to get the data key required to decrypt the SOPS file.")
if not (encrypting or decrypting):
    sys.exit("flag provided but not defined")
sys.stdout.buffer.write(given[::-1])
"""


@pytest.fixture
def path(tmp_path: Path) -> Path:
    """Create an empty secrets.sops.yml. Its existence makes the cluster use sops."""
    folder = tmp_path / "shop"
    folder.mkdir()
    (folder / "secrets.sops.yml").touch()
    return folder / "secrets.sops.yml"


@pytest.fixture
def calls(path: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Put the fake sops into PATH, and return the file that records its calls."""
    log = tmp_path / "calls"
    program = tmp_path / "bin" / "sops"
    program.parent.mkdir()
    program.write_text(FAKE_SOPS.format(python=sys.executable, log=str(log), file=str(path)))
    program.chmod(0o755)
    monkeypatch.setenv("PATH", f"{program.parent}{os.pathsep}{os.environ['PATH']}")
    return log


def test_sops_is_used_if_its_file_exists(path: Path) -> None:
    assert ClusterPaths(path.with_name("topology.yml"), "shop").secrets == path
    path.unlink()
    assert ClusterPaths(path.with_name("topology.yml"), "shop").secrets == path.with_name("secrets.yml")


def test_secrets_pass_through_pipes_only(path: Path, calls: Path) -> None:
    secrets = Secrets.open(path, "shop")
    assert secrets.names() == []
    secrets.ensure("db", lambda: "the value")
    assert Secrets.open(path, "shop").get("db") == "the value"
    assert b"the value" not in path.read_bytes()
    assert path.stat().st_mode & 0o777 == 0o600
    rows = [json.loads(line) for line in calls.read_text().splitlines()]
    assert "the value" not in calls.read_text()
    assert {row["cwd"] for row in rows} == {str(path.parent)}  # sops searches for .sops.yaml from here
    assert {file.name for file in path.parent.iterdir()} == {path.name, f".{path.name}.lock"}


def test_a_secret_in_a_sops_file_can_be_rotated(path: Path, calls: Path) -> None:
    assert not calls.exists()
    secrets = Secrets.open(path, "shop")
    secrets.ensure("db", lambda: "first")
    assert secrets.advance("db", lambda: "second").accepted_values == {1: "first", 2: "second"}
    assert secrets.values_to_redact() == {"db": ("first", "second"), "vault_key": ()}


def open_error(path: Path) -> ClusterError:
    with pytest.raises(ClusterError) as caught:
        Secrets.open(path, "shop").names()
    assert caught.value.hint
    return caught.value


def test_the_error_of_sops_is_shown(path: Path, calls: Path) -> None:
    Secrets.open(path, "shop").ensure("db", lambda: "the value")
    Path(f"{calls}.locked").touch()
    assert "Failed to get the data key" in open_error(path).why


def test_a_missing_program_is_reported(path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    path.write_text("db: ENC[...]")
    monkeypatch.setenv("PATH", str(path.parent))
    assert "install sops" in open_error(path).hint


def test_two_secrets_files_are_refused(path: Path) -> None:
    path.with_name("secrets.yml").touch()
    assert "there are two secrets files" in open_error(path).what


def test_rekey_is_refused_for_sops_files(path: Path, calls: Path) -> None:
    Secrets.open(path, "shop").ensure("db", lambda: "the value")
    assert calls.exists()
    with pytest.raises(ClusterError, match="encrypted with sops") as caught:
        rekey(Secrets.open(path, "shop"))
    assert "sops rotate" in caught.value.hint


@pytest.fixture
def real_sops(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> str:
    """Give the real sops a PGP key, and return the version of sops.

    Version 1.x (PyPI) lacks --filename-override, so a wrapper script removes that option.
    """
    program = shutil.which("sops")
    if not program or not shutil.which("gpg"):
        pytest.skip("needs sops and gpg; 3.9 or newer, or for a try: pip install sops 'ruamel.yaml<0.18'")
    home = tmp_path / "gnupg"
    home.mkdir(mode=0o700)
    monkeypatch.setenv("GNUPGHOME", str(home))
    generate = ["gpg", "--batch", "--quiet", "--passphrase", "", "--quick-gen-key", "test@example.com"]
    subprocess.run([*generate, "default", "default", "never"], check=True, capture_output=True)
    listed = subprocess.run(["gpg", "-k", "--with-colons"], check=True, capture_output=True, text=True).stdout
    fingerprint = next(line for line in listed.splitlines() if line.startswith("fpr")).split(":")[9]
    monkeypatch.setenv("SOPS_PGP_FP", fingerprint)
    process = subprocess.run([program, "--version"], check=True, capture_output=True, text=True)
    version = process.stdout + process.stderr
    if " 1." in version:
        wrapper = tmp_path / "old" / "sops"
        wrapper.parent.mkdir()
        wrapper.write_text(
            f'#!/bin/sh\n[ "$1" = --decrypt ] || {{ shift 3; set -- --encrypt "$@"; }}\nexec {program} "$@"\n'
        )
        wrapper.chmod(0o755)
        monkeypatch.setenv("PATH", f"{wrapper.parent}{os.pathsep}{os.environ['PATH']}")
    return version


def test_the_real_sops_encrypts_the_secrets(path: Path, real_sops: str) -> None:
    print(real_sops)
    values = {"key": "-----BEGIN\nline: two\n-----END\n", "number": "0123", "yes": "no", "text": "ü'\"{{ x }}"}
    secrets = Secrets.open(path, "shop")
    secrets.ensure_all({name: (lambda value=value: value) for name, value in values.items()})
    assert "ENC[AES256_GCM" in path.read_text()
    assert {name: Secrets.open(path, "shop").get(name) for name in values} == values
    secrets.advance("number", lambda: "4567")
    assert Secrets.open(path, "shop").entry("number").accepted_values == {1: "0123", 2: "4567"}
    path.write_text(path.read_text().replace("data:", "data:A", 1))
    assert open_error(path).why
