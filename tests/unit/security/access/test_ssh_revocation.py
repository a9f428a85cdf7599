"""The key revocation list (KRL) is checked with OpenSSH's ssh-keygen."""

import subprocess
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.keys import ssh_private_key
from cluster_cli.security.access.ssh_authority import new_keypair, operator_terms, public_key_line, sign
from cluster_cli.security.access.ssh_revocation import revocation_list

USERS, HOSTS, OTHERS = ssh_private_key(), ssh_private_key(), ssh_private_key()
AUTHORITIES = [public_key_line(USERS, "users"), public_key_line(HOSTS, "hosts")]


def is_revoked(folder: Path, krl: bytes, line: str) -> bool:
    (folder / "list").write_bytes(krl)
    (folder / "key.pub").write_text(line + "\n")
    args = ["ssh-keygen", "-Qf", str(folder / "list"), str(folder / "key.pub")]
    process = subprocess.run(args, capture_output=True, text=True, check=False)
    assert process.returncode in (0, 1), process.stderr
    return process.returncode == 1


def certificate(authority: str, key_id: str) -> tuple[str, str]:
    _, public = new_keypair("somebody")
    terms = operator_terms("operator-bob", timedelta(hours=1), forwarding=False)
    return sign(authority, public, terms, key_id, datetime.now(UTC)), public


def test_an_id_is_revoked_only_for_the_clusters_authorities(tmp_path: Path) -> None:
    krl = revocation_list(["bob-1", "admin of web1"], AUTHORITIES)
    for authority, revoked in ((USERS, True), (HOSTS, True), (OTHERS, False)):
        assert is_revoked(tmp_path, krl, certificate(authority, "bob-1")[0]) is revoked
    assert is_revoked(tmp_path, krl, certificate(USERS, "admin of web1")[0])
    assert not is_revoked(tmp_path, krl, certificate(USERS, "bob-2")[0])


def test_a_revoked_key_is_refused_with_and_without_a_certificate(tmp_path: Path) -> None:
    (tmp_path / "one").mkdir()
    signed, public = certificate(USERS, "bob-1")
    (tmp_path / "bare.pub").write_text(public)
    process = subprocess.run(
        ["ssh-keygen", "-lf", tmp_path / "bare.pub"], capture_output=True, text=True, check=True
    )
    krl = revocation_list([process.stdout.split()[1]], AUTHORITIES)
    assert is_revoked(tmp_path, krl, public)
    assert is_revoked(tmp_path, krl, signed)


def test_an_empty_list_revokes_nothing(tmp_path: Path) -> None:
    assert not is_revoked(tmp_path, revocation_list([], AUTHORITIES), certificate(USERS, "bob-1")[0])


def test_the_same_entries_make_the_same_list() -> None:
    assert revocation_list(["a", "b"], AUTHORITIES) == revocation_list(["b", "a"], AUTHORITIES)
    assert revocation_list(["a"], AUTHORITIES) != revocation_list(["b"], AUTHORITIES)


def test_an_invalid_entry_is_an_error() -> None:
    with pytest.raises(ClusterError, match="cannot be created"):
        revocation_list(["SHA256:short"], AUTHORITIES)
