"""Tests for issuing, listing and revoking the SSH certificates of operators."""

import json
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from cryptography.hazmat.primitives.serialization import SSHCertificate, load_ssh_public_identity

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.show.access import access_document
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.access import grants
from cluster_cli.security.access.ssh_authority import new_keypair

NOW = datetime.now(UTC).replace(microsecond=0)
TOPOLOGY = """\
name: shop
network: {subnet: 10.0.0.0/24}
nodes:
  web1: {address: 10.0.0.11}
access:
  operators:
    alice: {role: admin}
    bob: {role: operator}
  revoked: [%s]
"""


@pytest.fixture
def key(tmp_path: Path) -> Path:
    path = tmp_path / "bob.pub"
    path.write_text(new_keypair("bob@laptop")[1] + "\n")
    return path


@pytest.fixture
def workspace(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Workspace:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    return open_workspace(tmp_path)


def open_workspace(folder: Path, revoked: str = "") -> Workspace:
    (folder / "topology.yml").write_text(TOPOLOGY % revoked)
    return Workspace.open(folder)


def test_a_certificate_has_its_name_lifetime_and_rights(workspace: Workspace, key: Path) -> None:
    grant, path = grants.issue_certificate(workspace, "bob", key, timedelta(hours=8), NOW)
    assert path == key.with_name("bob-cert.pub")
    certificate = load_ssh_public_identity(path.read_bytes())
    assert isinstance(certificate, SSHCertificate)
    assert certificate.key_id == grant.id.encode()
    assert grant.id.startswith(f"bob-{NOW.strftime('%Y%m%dT%H%M%SZ')}-")
    assert certificate.valid_principals == [b"operator-bob"]
    assert certificate.valid_before == int((NOW + timedelta(hours=8)).timestamp())
    assert set(certificate.extensions) == {b"permit-pty"}
    assert certificate.critical_options == {}


def test_only_admins_may_forward_connections(workspace: Workspace, key: Path) -> None:
    _, path = grants.issue_certificate(workspace, "alice", key, timedelta(hours=8), NOW)
    certificate = load_ssh_public_identity(path.read_bytes())
    assert isinstance(certificate, SSHCertificate)
    assert set(certificate.extensions) == {b"permit-pty", b"permit-port-forwarding"}


def test_certificates_are_listed_with_their_state(workspace: Workspace, key: Path, tmp_path: Path) -> None:
    for hours in (1, 8, 8):
        grants.issue_certificate(workspace, "bob", key, timedelta(hours=hours), NOW)
    ids = [row.id for row in grants.read_grants(workspace.paths.grants)]
    later = open_workspace(tmp_path, ids[1])
    rows = grants.read_grants(later.paths.grants)
    document = access_document(later.topology.access, rows, NOW + timedelta(hours=2))
    assert [row["state"] for row in document["certificates"]] == ["expired", "revoked", "good"]
    assert document["operators"]["bob"] == {"role": "operator", "keys": 0}
    assert json.loads(json.dumps(document)) == document


def test_unknown_operators_get_no_certificate(workspace: Workspace, key: Path) -> None:
    with pytest.raises(ClusterError, match='no operator "bobb"') as raised:
        grants.issue_certificate(workspace, "bobb", key, timedelta(hours=1))
    assert raised.value.hint == 'did you mean "bob"?'
    assert not workspace.paths.grants.exists()


@pytest.mark.parametrize(
    ("text", "what"),
    [
        ("-----BEGIN OPENSSH PRIVATE KEY-----", "private key"),
        ("sk-ssh-ed25519@openssh.com AAAA", "hardware key"),
        ("hello", "not a public SSH key"),
        ("", "not a public SSH key"),
    ],
)
def test_an_invalid_public_key_is_refused(workspace: Workspace, key: Path, text: str, what: str) -> None:
    key.write_text(text)
    with pytest.raises(ClusterError, match=what):
        grants.issue_certificate(workspace, "bob", key, timedelta(hours=1))
    assert not workspace.paths.grants.exists()


def test_an_id_an_operator_or_a_node_can_be_revoked(workspace: Workspace, key: Path, tmp_path: Path) -> None:
    one, two = (grants.issue_certificate(workspace, "bob", key, timedelta(hours=8), NOW)[0].id for _ in range(2))
    assert grants.entries_to_revoke(workspace, one) == [one]
    assert grants.entries_to_revoke(workspace, "bob") == [one, two]
    assert grants.entries_to_revoke(open_workspace(tmp_path, one), "bob") == [two]
    assert grants.entries_to_revoke(open_workspace(tmp_path, f"{one}, {two}"), "bob") == []
    assert grants.entries_to_revoke(workspace, "web1") == ["admin of web1"]


def test_a_revoked_node_gets_a_certificate_with_another_id(tmp_path: Path, workspace: Workspace) -> None:
    assert workspace.host("web1").vars["ssh_trust_key_id"] == "admin of web1"
    reopened = open_workspace(tmp_path, "admin of web1")
    assert reopened.host("web1").vars["ssh_trust_key_id"] == "admin of web1, 2"


@pytest.mark.parametrize(("what", "hint"), [("alice", "remove alice from it"), ("bobby", 'did you mean "bob"?')])
def test_an_unknown_certificate_cannot_be_revoked(workspace: Workspace, what: str, hint: str) -> None:
    with pytest.raises(ClusterError) as raised:
        grants.entries_to_revoke(workspace, what)
    assert hint in raised.value.hint


def test_an_incomplete_line_is_reported_with_its_number(workspace: Workspace) -> None:
    workspace.paths.grants.write_text('{"id": "bob-1"\n')
    with pytest.raises(ClusterError) as raised:
        grants.read_grants(workspace.paths.grants)
    assert raised.value.where.endswith("access.jsonl:1")
