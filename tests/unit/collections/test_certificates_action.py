"""Runs of the role and turns of the node, over months, on one node's files."""

import os
from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.base.certificates import CertificateInfo, derive_public_key, describe, is_key_of, read_chain
from cluster_cli.base.keys import ecdsa_private_key
from cluster_cli.collections.ansible_collections.cluster.core.plugins.action import certificates as action
from cluster_cli.collections.ansible_collections.cluster.core.plugins.modules import certificates, signing_requests
from cluster_cli.security.certificates.acme_order import signing_request
from cluster_cli.security.certificates.authority import Scope, Terms, new_issuing_ca, new_root_ca, sign
from cluster_cli.security.certificates.external import ExternalCertificate
from cluster_node.certificates import files
from tests.unit.security.certificates.test_authority import NOW

DAY = timedelta(days=1)
SCOPE = Scope(frozenset({"example.com"}), frozenset())
ISSUING = new_issuing_ca(new_root_ca("shop", NOW), "shop", SCOPE, NOW)
PUBLIC_CA = new_issuing_ca(new_root_ca("public", NOW), "public", SCOPE, NOW)
EDGE = {"name": "edge", "names": ["www.example.com"], "group": "root", "combined": True}


@dataclass
class Node:
    folder: Path
    patch: Callable[..., None]
    stored: ExternalCertificate | None = None

    def up(self, day: float, *wanted: dict[str, Any], unattended: int = 400) -> dict[str, Any]:
        """Run the action on this day."""
        self.patch(action, "now", lambda: NOW + day * DAY)
        self.patch(action, "acme_certificate", lambda *_: self.stored)
        args = {"wanted": wanted or [EDGE], "life_seconds": 90 * 86400, "unattended_seconds": unattended * 86400}
        plugin: Any = object.__new__(action.ActionModule)
        plugin._task, plugin._secrets = SimpleNamespace(args=args, check_mode=False), None
        plugin._load_issuer, plugin._run_module = lambda: ISSUING, self.run_module
        return dict(plugin.run())

    def run_module(self, name: str, args: dict[str, Any]) -> dict[str, Any]:
        result: dict[str, Any] = {}

        def exit_json(**fields: Any) -> None:
            result.update(fields)
            raise SystemExit

        entries = [{"key": None, "successors": {}, "until": 0} | entry for entry in args.get("install", ())]
        params = {"look": False, **args, "install": entries}
        module: Any = signing_requests if name.endswith("signing_requests") else certificates
        fake = SimpleNamespace(params=params, check_mode=False, exit_json=exit_json)
        self.patch(module, "AnsibleModule", lambda **_: fake)
        with pytest.raises(SystemExit):
            module.main()
        return result

    def turn(self, day: float) -> CertificateInfo:
        """Let the node install the successor that is due. Return the certificate that it has afterwards."""
        if successor := files.due_successor("edge", (NOW + day * DAY).timestamp()):
            files.install("edge", successor)
        key, chain, combined = (
            (self.folder / f"edge/{name}.pem").read_text() for name in ("key", "cert", "combined")
        )
        assert is_key_of(derive_public_key(key), read_chain(chain)[0])
        assert combined == chain + key
        return describe(read_chain(chain)[0])


@pytest.fixture
def node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Node:
    folder, patch = tmp_path / "certificates", monkeypatch.setattr
    patch(action.ActionBase, "run", lambda *_: {})
    patch(os, "fchown", lambda *_: None)
    patch(certificates, "FOLDER", str(folder))
    patch(certificates, "AUTHORITY", str(folder / "ca.pem"))
    patch(certificates, "FRESH_KEY", str(tmp_path / "%s.key"))
    patch(certificates, "has_correct_permissions", lambda *_: True)
    patch(certificates.umask, "reset", lambda: None)
    patch(certificates.ledger, "record_file", lambda _: None)
    patch(certificates.successors, "FOLDER", tmp_path / "successors")
    patch(signing_requests, "KEY_PATH", str(tmp_path / "%s.key"))
    patch(files, "FOLDER", folder)
    patch(files, "SUCCESSORS", tmp_path / "successors")
    return Node(folder, patch)


def ordered(at: datetime) -> ExternalCertificate:
    key, terms = ecdsa_private_key(), Terms(frozenset({"www.example.com"}), frozenset(), "server", 90 * DAY)
    return ExternalCertificate(sign(PUBLIC_CA, signing_request(key, ["www.example.com"]).decode(), terms, at), key)


def test_one_run_keeps_a_certificate_valid_for_over_a_year(node: Node) -> None:
    node.up(0)
    keys = set()
    for day in range(450):
        certificate = node.turn(day)
        assert certificate.begins < NOW + day * DAY
        assert not certificate.is_overdue(NOW + day * DAY)
        keys.add((node.folder / "edge/key.pem").read_text())
    assert len(keys) == 8
    assert int((node.folder / "edge.until").read_text()) == node.turn(9999).ends.timestamp()
    assert node.turn(9999).ends == NOW + 510 * DAY
    assert list(node.folder.parent.glob("*.key")) == []


def test_a_run_leaves_a_renewal_to_the_node_and_changes_nothing_after_it(node: Node) -> None:
    node.up(0)
    assert not node.up(60.5)["changed"]
    renewed = node.turn(61)
    assert renewed.ends == NOW + 150 * DAY
    assert not node.up(62)["changed"]
    assert node.turn(62) == renewed


def test_a_run_renews_what_the_node_has_missed(node: Node) -> None:
    node.up(0)
    assert node.up(70)["issued"] == {"edge": "it is in the last third of its lifetime"}
    assert node.turn(70).ends == NOW + 160 * DAY


@pytest.mark.parametrize(("unattended", "day"), [(0, 30), (400, 130)])
def test_new_successors_leave_the_installed_certificate_alone(node: Node, unattended: int, day: int) -> None:
    """A certificate without successors is what earlier releases have left on the nodes."""
    node.up(0, unattended=unattended)
    before, changed_at = node.turn(day), (node.folder / "edge/cert.pem").stat().st_ctime_ns
    assert node.up(day)["changed"]
    assert (node.turn(day), (node.folder / "edge/cert.pem").stat().st_ctime_ns) == (before, changed_at)
    assert not node.up(day)["changed"]
    assert node.turn(day + 400).ends > NOW + (day + 400) * DAY


@pytest.mark.parametrize(("unattended", "last_day"), [(0, 90), (100, 150)])
def test_a_shorter_unattended_time_deletes_successors(node: Node, unattended: int, last_day: int) -> None:
    node.up(0)
    assert node.up(1, unattended=unattended)["changed"]
    assert not node.up(1, unattended=unattended)["changed"]
    assert node.turn(9999).ends == NOW + last_day * DAY


def test_successors_get_new_names_too(node: Node) -> None:
    node.up(0)
    node.up(1, EDGE | {"names": ["shop.example.com"]})
    assert node.turn(200).names == {"shop.example.com"}


def test_a_missing_successor_is_replaced(node: Node) -> None:
    node.up(0)
    sorted((files.SUCCESSORS / "edge").iterdir())[3].unlink()
    assert node.up(1)["issued"] == {"edge": "one of its successors is missing"}


def test_a_certificate_that_is_no_longer_needed_loses_its_successors(node: Node) -> None:
    node.up(0)
    node.up(1, EDGE | {"name": "other"})
    assert [path.name for path in files.SUCCESSORS.iterdir()] == ["other"]


def test_a_clock_that_was_far_ahead_does_no_lasting_harm(node: Node) -> None:
    node.up(0)
    first = node.turn(0)
    assert node.turn(5000) != first
    assert node.turn(1) == first


def test_a_run_keeps_the_newer_of_two_ordered_certificates(node: Node) -> None:
    node.stored, own, wanted = ordered(NOW), ordered(NOW + 60 * DAY), EDGE | {"source": "acme"}
    node.up(0, wanted)
    files.install("edge", files.Pair(own.key, own.chain))
    (files.SUCCESSORS / "edge").mkdir(parents=True)
    (files.SUCCESSORS / "edge/ordered").write_text(own.chain)
    assert not node.up(100, wanted)["changed"]
    node.stored = ordered(NOW + 101 * DAY)
    assert node.up(101, wanted)["changed"]
    assert node.turn(101).ends == NOW + 191 * DAY


def test_no_successor_replaces_a_certificate_from_another_source(node: Node) -> None:
    node.up(0)
    node.stored = ordered(NOW + DAY)
    node.up(1, EDGE | {"source": "acme"})
    assert node.turn(200).issuer.startswith("public")
    assert not (node.folder / "edge.until").exists()
