"""`cluster kubeconfig`."""

import base64
import json
from datetime import timedelta
from pathlib import Path

import pytest
import yaml
from cryptography import x509

from cluster_cli.base.certificates import is_signed_by, now
from cluster_cli.base.kubernetes_keys import new_authority
from cluster_cli.commands.main import main
from cluster_cli.security.secrets.store import Secrets
from tests.paths import ROOT


def run(*words: str) -> int:
    with pytest.raises(SystemExit) as stop:
        main(["kubeconfig", *words])
    return stop.value.code


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    for name in ("XDG_STATE_HOME", "XDG_CONFIG_HOME"):
        monkeypatch.setenv(name, str(tmp_path / name))
    monkeypatch.chdir(tmp_path)
    (tmp_path / "topology.yml").write_text((ROOT / "tests/golden/inventories/kubernetes.yml").read_text())
    return tmp_path


@pytest.fixture
def _authority(folder: Path) -> None:
    Secrets.open(folder / "secrets.yml", "kubernetes").ensure("kubernetes_authority", lambda: new_authority("k"))


@pytest.mark.usefixtures("_authority")
def test_it_writes_a_private_file_with_a_short_lived_certificate(capsys: pytest.CaptureFixture[str]) -> None:
    assert run("--user", "ci", "--hours", "1", "--read-only", "-o", "json") == 0
    path = Path(json.loads(capsys.readouterr().out)["file"])
    config = yaml.safe_load(path.read_text())
    cluster, user = config["clusters"][0]["cluster"], config["users"][0]["user"]
    authority, own = (
        x509.load_pem_x509_certificate(base64.b64decode(text))
        for text in (cluster["certificate-authority-data"], user["client-certificate-data"])
    )
    assert (path.stat().st_mode & 0o777, cluster["server"]) == (0o600, "https://10.89.168.100:8443")
    assert own.subject.rfc4514_string() == "CN=ci,O=cluster:viewers"
    assert is_signed_by(own, authority)
    assert timedelta(0) < own.not_valid_after_utc - now() <= timedelta(hours=1)


@pytest.mark.usefixtures("_authority")
def test_it_replaces_only_its_own_file(folder: Path) -> None:
    assert run("config") == run("config") == 0
    for text in ("clusters: [{cluster: {server: x}}]", (folder / "config").read_text() + "#  server: another\n"):
        (folder / "config").write_text(text)
        assert run("config") == 2
        assert (folder / "config").read_text() == text


@pytest.mark.usefixtures("_authority")
def test_no_user_of_kubernetes_itself_can_be_named() -> None:
    assert run("--user", "system:kube-controller-manager") == 2


def test_it_creates_no_authority(folder: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert run() == 1
    assert "has not been set up yet" in capsys.readouterr().err
    assert not (folder / "secrets.yml").exists()
