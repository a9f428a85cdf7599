"""Problems with certificates that the operator supplies are reported before any change."""

from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from cluster_cli.base.certificates import covers, describe, read_chain, to_pem
from cluster_cli.base.errors import ClusterError
from cluster_cli.security.certificates.authority import Authority, Scope, Terms, new_issuing_ca, new_root_ca, sign
from cluster_cli.security.certificates.external import (
    ExternalCertificate,
    certificate_from_files,
    certificate_problems,
)
from cluster_cli.security.secrets.vault import VaultKey, encrypt
from tests.unit.security.certificates.test_authority import KEY, private_key_pem, request

NOW = datetime(2026, 3, 1, tzinfo=UTC)
SCOPE = Scope(frozenset({"example.com"}), frozenset({"10.0.0.0/24"}))
TERMS = Terms(frozenset({"www.example.com"}), frozenset({"10.0.0.1"}), "server", timedelta(days=90))
NAMES = ("www.example.com",)


@pytest.fixture(scope="module")
def issuing() -> Authority:
    return new_issuing_ca(new_root_ca("example", NOW), "example", SCOPE, NOW)


@pytest.fixture(scope="module")
def good(issuing: Authority) -> ExternalCertificate:
    return ExternalCertificate(sign(issuing, request(), TERMS, NOW), private_key_pem(KEY))


def test_a_valid_certificate_has_no_problems(good: ExternalCertificate) -> None:
    assert list(certificate_problems(good, (*NAMES, "10.0.0.1"), NOW)) == []


def problems(external: ExternalCertificate, names: tuple[str, ...] = NAMES, now: datetime = NOW) -> list[str]:
    """Return the problems of a certificate with their solutions."""
    return [f"{problem} ({solution})" for problem, solution in certificate_problems(external, names, now)]


def test_every_problem_of_a_certificate_is_reported(good: ExternalCertificate, issuing: Authority) -> None:
    leaf, issuer = read_chain(good.chain)
    other = ExternalCertificate(good.chain, issuing.key)
    assert problems(other) == [
        "the key does not belong to the certificate (set `key` to the file with the key of this certificate)"
    ]
    assert problems(good, now=NOW + timedelta(days=91)) == [
        "the certificate expired on 2026-05-30 (get a new certificate from its issuer)"
    ]
    assert problems(good, now=NOW - timedelta(days=1)) == [
        "the certificate is not valid before 2026-02-28 (use the previous one until then)"
    ]
    assert problems(good, ("shop.example.com",)) == [
        "the certificate is not valid for shop.example.com "
        "(correct `names`, or get a certificate for all of them from its issuer)"
    ]
    misordered = ExternalCertificate(to_pem([leaf, issuing.root, issuer]), good.key)
    assert "the chain is not in order" in problems(misordered)[0]


def test_certificate_and_key_are_read_from_files(good: ExternalCertificate, tmp_path: Path) -> None:
    certificate, key = tmp_path / "www.pem", tmp_path / "www.key"
    certificate.write_text(good.chain)
    key.write_text(good.key)
    assert certificate_from_files(certificate, key, "shop") == good


def test_an_encrypted_key_is_decrypted_with_the_vault_key(
    good: ExternalCertificate, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path))
    certificate, key = tmp_path / "www.pem", tmp_path / "www.key"
    certificate.write_text(good.chain)
    key.write_bytes(encrypt(good.key.encode(), VaultKey.for_cluster("shop").read_or_create()))
    assert certificate_from_files(certificate, key, "shop") == good


def test_invalid_certificate_files_are_refused(good: ExternalCertificate, tmp_path: Path) -> None:
    certificate, key = tmp_path / "www.pem", tmp_path / "www.key"
    certificate.write_text("nonsense")
    key.write_text(good.key)
    with pytest.raises(ClusterError, match="not a certificate"):
        certificate_from_files(certificate, key, "shop")
    certificate.write_text(good.chain)
    key.write_text("nonsense")
    with pytest.raises(ClusterError, match="not a private key"):
        certificate_from_files(certificate, key, "shop")


def test_a_wildcard_covers_one_label(issuing: Authority) -> None:
    terms = Terms(frozenset({"*.example.com"}), frozenset(), "server", timedelta(days=90))
    description = describe(read_chain(sign(issuing, request(), terms, NOW))[0])
    assert covers(description, "www.example.com")
    assert not covers(description, "a.b.example.com")
    assert not covers(description, "example.com")
