"""Tests for the content and the renewal of SSH certificates. The tests read the content with ssh-keygen."""

import subprocess
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.keys import ssh_private_key
from cluster_cli.security.access.ssh_authority import (
    SshAuthority,
    Terms,
    host_terms,
    is_current,
    new_keypair,
    public_key_line,
    sign,
    user_terms,
)
from cluster_cli.security.secrets.store import Secrets

NOW = datetime(2026, 3, 1, 12, 0, tzinfo=UTC)
HOST = host_terms(["db1", "10.0.0.1"], days=90)
USER = user_terms(["cluster-nodes"], days=90, source_addresses=["10.0.0.1", "10.1.0.0/16"])


@pytest.fixture(scope="module")
def authority() -> str:
    return ssh_private_key()


@pytest.fixture(scope="module")
def public() -> str:
    return new_keypair("root@db1")[1]


def describe_with_keygen(line: str, folder: Path) -> str:
    file = folder / "key-cert.pub"
    file.write_text(line + "\n")
    process = subprocess.run(
        ["ssh-keygen", "-L", "-f", file], capture_output=True, text=True, check=True, env={"TZ": "UTC"}
    )
    return " ".join(process.stdout.split())


def test_openssh_reads_our_private_keys(tmp_path: Path) -> None:
    private, public = new_keypair("a comment")
    file = tmp_path / "key"
    file.write_text(private)
    file.chmod(0o600)
    derived = subprocess.run(["ssh-keygen", "-y", "-f", file], capture_output=True, text=True, check=True)
    assert derived.stdout.split()[:2] == public.split()[:2]
    assert public.endswith(" a comment")
    assert public_key_line(private, "") == " ".join(public.split()[:2])


def test_openssh_reads_a_host_certificate(authority: str, public: str, tmp_path: Path) -> None:
    description = describe_with_keygen(sign(authority, public, HOST, "host db1", NOW), tmp_path)
    assert "Type: ssh-ed25519-cert-v01@openssh.com host certificate" in description
    assert 'Key ID: "host db1"' in description
    assert "Valid: from 2026-03-01T11:55:00 to 2026-05-30T12:00:00" in description
    assert "Principals: 10.0.0.1 db1 Critical Options: (none) Extensions: (none)" in description


def test_openssh_reads_a_user_certificate(authority: str, public: str, tmp_path: Path) -> None:
    description = describe_with_keygen(sign(authority, public, USER, "admin of db1", NOW), tmp_path)
    assert "user certificate" in description
    assert "Principals: cluster-nodes" in description
    assert "Critical Options: source-address 10.0.0.1,10.1.0.0/16 Extensions: permit-pty" in description


def test_openssh_trusts_the_signature(authority: str, public: str, tmp_path: Path) -> None:
    """The signing CA that `ssh-keygen -L` reports has the fingerprint of the authority's public key."""
    authority_file = tmp_path / "authority.pub"
    authority_file.write_text(public_key_line(authority, "") + "\n")
    listed = subprocess.run(["ssh-keygen", "-lf", authority_file], capture_output=True, text=True, check=True)
    description = describe_with_keygen(sign(authority, public, HOST, "host db1", NOW), tmp_path)
    assert f"Signing CA: ED25519 {listed.stdout.split()[1]}" in description


@pytest.mark.parametrize("kind", ["rsa", "ecdsa"])
def test_keys_of_other_kinds_can_be_certified(authority: str, kind: str, tmp_path: Path) -> None:
    subprocess.run(["ssh-keygen", "-q", "-t", kind, "-N", "", "-f", tmp_path / "other"], check=True)
    other = (tmp_path / "other.pub").read_text()
    certificate = sign(authority, other, HOST, "host db1", NOW)
    assert "host certificate" in describe_with_keygen(certificate, tmp_path)
    assert is_accepted(certificate, other, authority)


def is_accepted(certificate: str, public: str, authority: str, terms: Terms = HOST, now: datetime = NOW) -> bool:
    return is_current(certificate, public, public_key_line(authority, "some comment"), terms, now)


@pytest.mark.parametrize(
    ("age", "expected"),
    [
        (timedelta(minutes=-6), False),
        (timedelta(minutes=-4), True),
        (timedelta(0), True),
        (timedelta(days=59), True),
        (timedelta(days=61), False),
        (timedelta(days=91), False),
    ],
)
def test_a_certificate_is_renewed_in_the_last_third_of_its_life(
    authority: str, public: str, age: timedelta, expected: bool
) -> None:
    assert (
        is_accepted(sign(authority, public, HOST, "host db1", NOW), public, authority, now=NOW + age) is expected
    )


@pytest.mark.parametrize(
    "terms",
    [
        host_terms(["db1"], days=90),
        host_terms(["db1", "10.0.0.1", "db1.lab"], days=90),
        host_terms(["db1", "10.0.0.1"], days=30),
        user_terms(["db1", "10.0.0.1"], days=90),
        Terms("host", HOST.principals, HOST.lifetime, source_addresses=frozenset({"10.0.0.1"})),
        Terms("host", HOST.principals, HOST.lifetime, extensions=frozenset({"permit-pty"})),
    ],
)
def test_other_terms_need_a_new_certificate(authority: str, public: str, terms: Terms) -> None:
    assert not is_accepted(sign(authority, public, HOST, "host db1", NOW), public, authority, terms)
    assert is_accepted(sign(authority, public, terms, "host db1", NOW), public, authority, terms)


def test_another_key_or_authority_needs_a_new_certificate(authority: str, public: str) -> None:
    certificate = sign(authority, public, HOST, "host db1", NOW)
    assert not is_accepted(certificate, new_keypair("")[1], authority)
    assert not is_accepted(certificate, public, ssh_private_key())


def test_a_forged_certificate_is_refused(authority: str, public: str) -> None:
    kind, data, *rest = sign(authority, public, HOST, "host db1", NOW).split()
    forged = data[:-12] + ("A" if data[-12] != "A" else "B") + data[-11:]
    assert not is_accepted(" ".join([kind, forged, *rest]), public, authority)


@pytest.mark.parametrize("line", ["", "nonsense", "ssh-ed25519-cert-v01@openssh.com AAAA", "ssh-ed25519 !"])
def test_an_invalid_certificate_is_renewed(authority: str, public: str, line: str) -> None:
    assert not is_accepted(line, public, authority)
    assert not is_accepted(public, public, authority)


def test_invalid_keys_are_refused(authority: str) -> None:
    with pytest.raises(ClusterError, match="not a public key"):
        sign(authority, "nonsense", HOST, "host db1", NOW)
    with pytest.raises(ClusterError, match="not an ed25519 private key"):
        public_key_line("nonsense", "")


def test_a_certificate_without_principals_is_refused(authority: str, public: str) -> None:
    with pytest.raises(ClusterError, match="must have a name"):
        sign(authority, public, host_terms([], days=90), "host db1", NOW)


@pytest.fixture
def secrets(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Secrets:
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    return Secrets.open(tmp_path / "secrets.yml", "shop")


def test_the_authority_is_created_once_and_renews_certificates(secrets: Secrets, public: str) -> None:
    cluster = SshAuthority(secrets, "shop")
    first = cluster.certificate("", public, HOST, "host db1", NOW)
    assert SshAuthority(secrets, "shop").certificate(first, public, HOST, "host db1", NOW) == first
    later = cluster.certificate(first, public, HOST, "host db1", NOW + timedelta(days=70))
    assert later != first
    assert is_current(later, public, cluster.public_key("host"), HOST, NOW + timedelta(days=70))
    assert secrets.names() == ["ssh_host_authority"]


def test_hosts_and_users_have_different_authorities(secrets: Secrets) -> None:
    cluster = SshAuthority(secrets, "shop")
    private, publics = cluster.operator_key()
    assert cluster.public_key("host") != cluster.public_key("user")
    assert publics == [public_key_line(private, "operator of shop")]
    assert secrets.names() == ["operator_key", "ssh_host_authority", "ssh_user_authority"]


def test_both_keys_are_trusted_during_a_rotation(secrets: Secrets, public: str) -> None:
    cluster = SshAuthority(secrets, "shop")
    before, certificate = cluster.public_key("host"), cluster.certificate("", public, HOST, "host db1")
    secrets.advance("ssh_host_authority", ssh_private_key)
    assert cluster.public_keys("host")[0] == before
    assert len(cluster.public_keys("host")) == 2
    assert cluster.certificate(certificate, public, HOST, "host db1") == certificate
    secrets.advance("ssh_host_authority", ssh_private_key)
    assert cluster.public_keys("host")[1] == before
    renewed = cluster.certificate(certificate, public, HOST, "host db1")
    assert renewed != certificate
    secrets.advance("ssh_host_authority", ssh_private_key)
    assert before not in cluster.public_keys("host")
    assert cluster.certificate(renewed, public, HOST, "host db1") == renewed


def test_a_dry_run_stores_nothing(secrets: Secrets, public: str) -> None:
    assert SshAuthority(secrets, "shop", dry=True).certificate("", public, HOST, "host db1")
    assert not secrets.path.exists()
