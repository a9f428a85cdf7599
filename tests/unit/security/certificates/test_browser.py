"""A client certificate for a browser names its owner, expires, and cannot be used by a server."""

from datetime import UTC, datetime, timedelta

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.serialization.pkcs12 import load_key_and_certificates
from cryptography.x509.verification import PolicyBuilder, Store, VerificationError

from cluster_cli.base.certificates import common_name, describe, is_signed_by
from cluster_cli.security.certificates.authority import Scope, new_issuing_ca, new_root_ca
from cluster_cli.security.certificates.browser import pkcs12_bundle

NOW = datetime.now(UTC).replace(microsecond=0)
ROOT = new_root_ca("shop", NOW)
ISSUING = new_issuing_ca(ROOT, "shop", Scope(frozenset({"shop.internal"}), frozenset({"10.0.0.0/24"})), NOW)
PKCS12 = pkcs12_bundle(ISSUING, "shop", "anna@desk", "correct horse", NOW, timedelta(days=7))


def load_certificate() -> tuple[x509.Certificate, list[x509.Certificate]]:
    _, leaf, issuers = load_key_and_certificates(PKCS12, b"correct horse")
    assert leaf
    return leaf, issuers


def test_a_browser_certificate_names_its_owner_and_expires() -> None:
    leaf, issuers = load_certificate()
    assert common_name(leaf.subject) == "browser of anna@desk"
    assert describe(leaf).usage == "client"
    assert describe(leaf).ends == NOW + timedelta(days=7)
    assert is_signed_by(leaf, issuers[0])
    assert issuers[-1] == ROOT.certificate


def test_the_file_needs_its_passphrase() -> None:
    with pytest.raises(ValueError, match="password"):
        load_key_and_certificates(PKCS12, b"another")


def test_a_browser_certificate_is_not_valid_for_servers() -> None:
    leaf, issuers = load_certificate()
    description = describe(leaf)
    assert (description.names, description.addresses) == (frozenset(), frozenset())
    verifier = PolicyBuilder().store(Store([ROOT.certificate])).build_server_verifier(x509.DNSName("lb1"))
    with pytest.raises(VerificationError):
        verifier.verify(leaf, issuers[:-1])
