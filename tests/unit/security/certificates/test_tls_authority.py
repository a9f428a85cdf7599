"""Tests for the TLS authority, a root CA and an issuing CA that are stored with the cluster's secrets.

The authority is created once, and is renewed before it expires. It can issue certificates even while the root CA's
key is offline (moved out of the secrets).
"""

from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.secret_names import TLS_ISSUING, TLS_ROOT
from cluster_cli.security.certificates import offline_root, tls_authority
from cluster_cli.security.certificates.authority import ISSUING_LIFETIME, ROOT_LIFETIME, Authority, Scope
from cluster_cli.security.certificates.tls_authority import TlsAuthority
from cluster_cli.security.secrets.store import Secrets

NOW = datetime.now(UTC).replace(microsecond=0)
SCOPE = Scope(frozenset({"shop.internal"}), frozenset({"10.0.0.0/24"}))
WIDER = Scope(frozenset({"shop.internal", "lb1"}), frozenset({"10.0.0.0/24"}))
PASSPHRASE = "correct horse battery"


@pytest.fixture
def authority(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> TlsAuthority:
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    return TlsAuthority(Secrets.open(tmp_path / "secrets.yml", "shop"), "shop", SCOPE)


@pytest.fixture
def root_file(authority: TlsAuthority, tmp_path: Path) -> Path:
    """Take the root CA's key offline, and return the file to which the key was moved."""
    authority.issuing()
    offline_root.take_offline(authority, tmp_path / "root.key", PASSPHRASE)
    return tmp_path / "root.key"


def test_the_authority_is_created_once(authority: TlsAuthority) -> None:
    assert authority.issuing() == authority.issuing()
    assert authority.secrets.names() == [TLS_ISSUING, TLS_ROOT]
    assert b"PRIVATE KEY" not in authority.secrets.path.read_bytes()


def test_concurrent_calls_create_one_authority(authority: TlsAuthority) -> None:
    with ThreadPoolExecutor(4) as pool:
        assert len({issuing.to_pem() for issuing in pool.map(lambda _: authority.issuing(), range(4))}) == 1


def test_a_plan_stores_nothing(authority: TlsAuthority) -> None:
    assert replace(authority, dry=True).issuing().key
    assert not authority.secrets.path.exists()


def test_a_renewal_keeps_the_root(authority: TlsAuthority) -> None:
    first = authority.issuing()
    later = authority.issuing(NOW + ISSUING_LIFETIME * 0.7)
    wider = replace(authority, scope=WIDER).issuing()
    assert len({first.key, later.key, wider.key}) == 3
    assert first.root == later.root == wider.root


@pytest.mark.parametrize("day", [0, 540, 560, 1000])
def test_the_issuing_ca_outlasts_the_successors_that_it_signs(authority: TlsAuthority, day: int) -> None:
    authority.issuing(NOW)
    at = NOW + timedelta(days=day)
    assert authority.issuing(at).certificate.not_valid_after_utc > at + timedelta(days=510)


def test_an_issuing_ca_that_expires_with_its_root_is_not_renewed_again(authority: TlsAuthority) -> None:
    authority.issuing(NOW)
    late = NOW + ROOT_LIFETIME - timedelta(days=300)
    assert authority.issuing(late).key == authority.issuing(late + timedelta(days=200)).key


def test_the_authority_issues_while_the_root_key_is_offline(authority: TlsAuthority, root_file: Path) -> None:
    """The issuing CA stays in use even when its renewal is due, which is after half of its lifetime.

    The renewal is not possible, because it needs the root key.
    """
    assert authority.secrets.names() == [TLS_ISSUING]
    assert authority.root_key_is_offline()
    assert authority.issuing().key
    assert authority.issuing(NOW + ISSUING_LIFETIME * 0.7).key
    assert root_file.read_bytes().startswith(b"$ANSIBLE_VAULT")
    assert root_file.stat().st_mode & 0o077 == 0


@pytest.mark.usefixtures("root_file")
def test_an_offline_root_key_cannot_be_taken_offline_again(authority: TlsAuthority) -> None:
    """The error says that the key is already offline. It must not mention a renewal, which was not requested."""
    with pytest.raises(ClusterError, match="already offline") as raised:
        authority.root()
    assert "renew" not in str(raised.value)


def test_a_root_key_that_was_never_created_is_an_error(authority: TlsAuthority) -> None:
    with pytest.raises(ClusterError, match="does not exist yet"):
        authority.root()


def test_the_warning_asks_for_the_root_key_only_if_it_is_offline(
    authority: TlsAuthority, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    authority.issuing()
    assert authority.warning() == ""
    monkeypatch.setattr(tls_authority, "now", lambda: NOW + ISSUING_LIFETIME * 0.7)
    assert authority.warning().endswith("; `cluster up` renews it")
    offline_root.take_offline(authority, tmp_path / "root.key", PASSPHRASE)
    assert "bring the root CA's key online" in authority.warning()


def test_the_root_can_be_replaced_two_years_before_it_expires(
    authority: TlsAuthority, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A warning appears two years before the root expires. Removing both CAs' secrets then creates a new root."""
    old = authority.issuing().root
    monkeypatch.setattr(tls_authority, "now", lambda: NOW + ROOT_LIFETIME - timedelta(days=731))
    assert authority.root_warning() == ""
    monkeypatch.setattr(tls_authority, "now", lambda: NOW + ROOT_LIFETIME - timedelta(days=729))
    assert "the root certificate expires on" in authority.warning()
    authority.secrets.update(lambda _: {TLS_ROOT: None, TLS_ISSUING: None})
    assert authority.issuing().root != old
    assert authority.warning() == ""


@pytest.mark.usefixtures("root_file")
@pytest.mark.parametrize(
    ("scope", "days", "why"), [(WIDER, 0, "it is not allowed to certify lb1"), (SCOPE, 1097, "it has expired")]
)
def test_the_error_says_why_the_offline_key_is_needed(
    authority: TlsAuthority, scope: Scope, days: int, why: str
) -> None:
    with pytest.raises(ClusterError, match="offline") as raised:
        replace(authority, scope=scope).issuing(NOW + timedelta(days=days))
    assert "cluster certs bring-online" in raised.value.hint
    assert raised.value.why.endswith(why)


def test_a_root_key_that_is_online_again_renews_the_authority(authority: TlsAuthority, root_file: Path) -> None:
    root = authority.issuing().root
    offline_root.bring_online(authority, root_file, PASSPHRASE)
    assert not authority.root_key_is_offline()
    assert replace(authority, scope=WIDER).issuing().root == root


def test_a_wrong_passphrase_is_refused(authority: TlsAuthority, root_file: Path) -> None:
    with pytest.raises(ClusterError, match="cannot be read"):
        offline_root.bring_online(authority, root_file, "another passphrase")
    assert authority.root_key_is_offline()


@pytest.mark.usefixtures("root_file")
def test_the_root_of_another_cluster_is_refused(authority: TlsAuthority, tmp_path: Path) -> None:
    other = TlsAuthority(Secrets.open(tmp_path / "other.yml", "other"), "other", SCOPE)
    other.issuing()
    offline_root.take_offline(other, tmp_path / "other.key", PASSPHRASE)
    with pytest.raises(ClusterError, match="another cluster"):
        offline_root.bring_online(authority, tmp_path / "other.key", PASSPHRASE)
    assert authority.root_key_is_offline()


def test_an_existing_file_is_not_overwritten(root_file: Path) -> None:
    with pytest.raises(ClusterError, match="already"):
        offline_root.refuse_to_overwrite(root_file)


def test_the_stored_authority_has_its_key_and_chain(authority: TlsAuthority) -> None:
    authority.issuing()
    stored = Authority.read(authority.secrets.get(TLS_ISSUING), TLS_ISSUING)
    assert len(stored.chain) == 2
