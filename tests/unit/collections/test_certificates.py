"""The module that installs certificates on a node."""

from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.collections.ansible_collections.cluster.core.plugins.modules import certificates, signing_requests
from cluster_cli.security.certificates.authority import new_issuing_ca, new_root_ca, sign
from tests.unit.security.certificates.test_authority import NOW, SCOPE, TERMS


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(certificates, "FOLDER", str(tmp_path / "certificates"))
    monkeypatch.setattr(certificates, "FRESH_KEY", str(tmp_path / "%s.key"))
    monkeypatch.setattr(certificates.successors, "FOLDER", tmp_path / "successors")
    monkeypatch.setattr(certificates.os, "fchown", lambda *_: None)
    monkeypatch.setattr(certificates.ledger, "record_file", lambda _: None)
    return tmp_path / "certificates"


def install(chains: dict[str, str]) -> None:
    def fail(msg: str) -> None:
        raise ValueError(msg)

    new = [
        {"name": name, "certificate": chain, "key": None, "successors": {}, "until": 0}
        for name, chain in chains.items()
    ]
    items: dict[str, Any] = {name: {"name": name, "group": "root", "combined": False} for name in chains}
    certificates.install_all(SimpleNamespace(params={"install": new}, fail_json=fail), items)


def test_nothing_is_installed_if_one_certificate_does_not_belong_to_its_key(folder: Path) -> None:
    issuing = new_issuing_ca(new_root_ca("shop", NOW), "shop", SCOPE, NOW)
    keys = {name: str(folder.parent / f"{name}.key") for name in ("edge", "logs")}
    chains = {name: sign(issuing, signing_requests.create_request(key), TERMS, NOW) for name, key in keys.items()}
    with pytest.raises(ValueError, match="certificate logs does not belong to its key"):
        install({"edge": chains["edge"], "logs": chains["edge"]})
    assert not folder.exists()
    install(chains)
    assert {name: (folder / name / "cert.pem").read_text() for name in chains} == chains
