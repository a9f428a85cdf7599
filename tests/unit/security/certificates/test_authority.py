"""Tests for the certificates of the TLS authority and their renewal. openssl verifies the certificates."""

import ssl
import subprocess
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from cluster_cli.base.certificates import describe, read_chain, to_pem
from cluster_cli.base.errors import ClusterError
from cluster_cli.security.certificates.authority import (
    ISSUING_LIFETIME,
    Authority,
    Scope,
    Terms,
    is_due_for_renewal,
    new_issuing_ca,
    new_root_ca,
    private_key_pem,
    renewal_reason,
    sign,
    unusable_reason,
)

NOW = datetime(2026, 3, 1, 12, 0, tzinfo=UTC)
DAY = timedelta(days=1)
SCOPE = Scope(frozenset({"shop.internal", "lb1"}), frozenset({"10.0.0.0/24"}))
TERMS = Terms(frozenset({"lb1", "lb1.shop.internal"}), frozenset({"10.0.0.11"}), "server", 90 * DAY)
KEY = ec.generate_private_key(ec.SECP256R1())


def request(key: ec.EllipticCurvePrivateKey = KEY) -> str:
    """Return a node's signing request. It asks for a name that the node must not get."""
    builder = x509.CertificateSigningRequestBuilder().subject_name(x509.Name([]))
    builder = builder.add_extension(
        x509.SubjectAlternativeName([x509.DNSName("evil.example.com")]), critical=False
    )
    return builder.sign(key, SHA256()).public_bytes(Encoding.PEM).decode()


def public_key_pem(key: ec.EllipticCurvePrivateKey = KEY) -> str:
    return key.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo).decode()


@pytest.fixture(scope="module")
def root() -> Authority:
    return new_root_ca("shop", NOW)


@pytest.fixture(scope="module")
def issuing(root: Authority) -> Authority:
    return new_issuing_ca(root, "shop", SCOPE, NOW)


@pytest.fixture(scope="module")
def chain(issuing: Authority) -> str:
    return sign(issuing, request(), TERMS, NOW)


def openssl_verify(chain: str, root: Authority, folder: Path, *args: str, at: datetime = NOW) -> str:
    (folder / "root.pem").write_text(to_pem([root.root]))
    (folder / "chain.pem").write_text(chain)
    process = subprocess.run(
        ["openssl", "verify", "-x509_strict", "-attime", str(int(at.timestamp())), "-CAfile", folder / "root.pem"]
        + ["-untrusted", folder / "chain.pem", *args, folder / "chain.pem"],
        capture_output=True,
        text=True,
        check=False,
    )
    return process.stdout + process.stderr


def test_openssl_accepts_the_chain(chain: str, root: Authority, tmp_path: Path) -> None:
    args = ("-purpose", "sslserver", "-verify_hostname", "lb1.shop.internal")
    assert openssl_verify(chain, root, tmp_path, *args).endswith("OK\n")
    assert openssl_verify(chain, root, tmp_path, "-verify_ip", "10.0.0.11").endswith("OK\n")


def test_openssl_refuses_other_names_times_and_purposes(chain: str, root: Authority, tmp_path: Path) -> None:
    refused = "error"
    assert refused in openssl_verify(chain, root, tmp_path, "-verify_hostname", "evil.example.com")
    assert refused in openssl_verify(chain, root, tmp_path, "-purpose", "sslclient")
    assert refused in openssl_verify(chain, root, tmp_path, at=NOW + 91 * DAY)


def test_openssl_refuses_another_root(chain: str, tmp_path: Path) -> None:
    assert "error" in openssl_verify(chain, new_root_ca("shop", NOW), tmp_path)


@pytest.mark.parametrize("names", [{"evil.example.com"}, {"lb2"}, {"shop.internal.example.com"}])
def test_openssl_refuses_names_outside_the_scope(
    issuing: Authority, root: Authority, names: set[str], tmp_path: Path
) -> None:
    outside = sign(issuing, request(), Terms(frozenset(names), frozenset(), "server", 90 * DAY), NOW)
    assert "permitted subtree violation" in openssl_verify(outside, root, tmp_path)


def test_openssl_refuses_addresses_outside_the_scope(issuing: Authority, root: Authority, tmp_path: Path) -> None:
    outside = sign(issuing, request(), Terms(frozenset(), frozenset({"10.0.1.1"}), "server", 90 * DAY), NOW)
    assert "permitted subtree violation" in openssl_verify(outside, root, tmp_path)


def test_an_issuing_authority_cannot_create_another(issuing: Authority, root: Authority, tmp_path: Path) -> None:
    subordinate = new_issuing_ca(issuing, "lower", SCOPE, NOW)
    deep_chain = sign(subordinate, request(), TERMS, NOW) + to_pem([issuing.certificate])
    assert "path length constraint exceeded" in openssl_verify(deep_chain, root, tmp_path)


def test_a_certificate_has_the_given_terms_instead_of_the_requested_names(chain: str, issuing: Authority) -> None:
    certificate, issuer = read_chain(chain)
    description = describe(certificate)
    assert (description.names, description.addresses, description.usage) == (
        TERMS.names,
        TERMS.addresses,
        "server",
    )
    assert (description.begins, description.ends) == (NOW - timedelta(minutes=5), NOW + 90 * DAY)
    assert issuer == issuing.certificate
    usage = certificate.extensions.get_extension_for_class(x509.KeyUsage).value
    assert usage.digital_signature
    assert not usage.key_cert_sign


def test_serials_differ(issuing: Authority) -> None:
    assert len({read_chain(sign(issuing, request(), TERMS, NOW))[0].serial_number for _ in range(5)}) == 5


def test_a_request_not_signed_by_its_key_is_refused(issuing: Authority) -> None:
    lines = request().splitlines()
    lines[-2] = lines[-2][:-8] + "AAAAAAA="
    with pytest.raises(ClusterError):
        sign(issuing, "\n".join(lines), TERMS, NOW)


def test_an_authority_survives_a_round_trip(issuing: Authority) -> None:
    assert Authority.read(issuing.to_pem(), "test") == issuing


def test_an_authority_with_a_mismatched_key_is_refused(issuing: Authority) -> None:
    other = private_key_pem(ec.generate_private_key(ec.SECP256R1())) + to_pem(issuing.chain)
    with pytest.raises(ClusterError, match="does not match its certificate"):
        Authority.read(other, "test")


def test_a_fresh_certificate_is_kept(chain: str, issuing: Authority) -> None:
    assert renewal_reason(chain, public_key_pem(), issuing, TERMS, NOW) == ""
    assert renewal_reason(chain, public_key_pem(), issuing, TERMS, NOW + 59 * DAY) == ""


@pytest.mark.parametrize(
    ("changed", "days", "why"),
    [
        ({}, 61, "it is in the last third of its lifetime"),
        ({}, 91, "it has expired"),
        ({"names": frozenset({"lb1"})}, 0, "its names or its usage changed"),
        ({"addresses": frozenset()}, 0, "its names or its usage changed"),
        ({"usage": "both"}, 0, "its names or its usage changed"),
        ({"life": 30 * DAY}, 0, "its lifetime changed"),
    ],
)
def test_a_renewal_has_a_reason(
    chain: str, issuing: Authority, changed: dict[str, object], days: int, why: str
) -> None:
    terms = Terms(**{**vars(TERMS), **changed})
    assert renewal_reason(chain, public_key_pem(), issuing, terms, NOW + days * DAY) == why


def test_a_certificate_is_renewed_for_another_key_or_authority(
    chain: str, root: Authority, issuing: Authority
) -> None:
    other_key = ec.generate_private_key(ec.SECP256R1())
    assert renewal_reason(chain, public_key_pem(other_key), issuing, TERMS, NOW) == "it is for another key"
    assert renewal_reason(chain, "", issuing, TERMS, NOW) == "it is for another key"
    other = new_issuing_ca(root, "shop", SCOPE, NOW)
    assert renewal_reason(chain, public_key_pem(), other, TERMS, NOW) == "another CA signed it"
    leaf = to_pem(read_chain(chain)[:1])
    assert renewal_reason(leaf, public_key_pem(), issuing, TERMS, NOW) == "another CA signed it"
    assert renewal_reason("", public_key_pem(), issuing, TERMS, NOW) == "there is none"
    assert renewal_reason("nonsense", public_key_pem(), issuing, TERMS, NOW) == "it cannot be read"


def test_a_certificate_that_expires_with_its_authority_is_kept(issuing: Authority) -> None:
    late = NOW + ISSUING_LIFETIME - 30 * DAY
    chain = sign(issuing, request(), TERMS, late)
    assert describe(read_chain(chain)[0]).ends == issuing.certificate.not_valid_after_utc
    assert renewal_reason(chain, public_key_pem(), issuing, TERMS, late + 25 * DAY) == ""


def test_an_issuing_authority_is_due_after_half_of_its_life(issuing: Authority) -> None:
    assert not is_due_for_renewal(issuing, NOW + 547 * DAY)
    assert is_due_for_renewal(issuing, NOW + 549 * DAY)


def test_an_issuing_authority_is_usable_until_it_expires_or_its_scope_changes(
    root: Authority, issuing: Authority
) -> None:
    def reason(scope: Scope = SCOPE, parent: x509.Certificate | None = root.certificate, days: int = 0) -> str:
        return unusable_reason(issuing, parent, scope, NOW + days * DAY)

    assert reason() == reason(parent=None) == reason(days=500) == ""
    assert reason(Scope(frozenset({"web.shop.internal"}), frozenset({"10.0.0.5/32"}))) == ""
    assert reason(days=1097) == "it has expired"
    assert (
        reason(Scope(frozenset({"lb9"}), frozenset({"10.1.0.0/24"})))
        == "it is not allowed to certify 10.1.0.0/24, lb9"
    )
    assert reason(parent=new_root_ca("shop", NOW).certificate) == "another root signed it"


def test_a_client_with_only_our_root_refuses_the_server_of_another(tmp_path: Path) -> None:
    """In a real TLS handshake (in memory), a client accepts only a server whose root CA the client trusts."""
    now = datetime.now(UTC)
    own, foreign = new_root_ca("shop", now), new_root_ca("shop", now)
    for authority, is_trusted in ((own, True), (foreign, False)):
        (tmp_path / "server.pem").write_text(
            sign(new_issuing_ca(authority, "shop", SCOPE, now), request(), TERMS, now) + private_key_pem(KEY)
        )
        assert handshake_succeeds(tmp_path / "server.pem", to_pem([own.root])) is is_trusted


def handshake_succeeds(server_file: Path, trusted: str) -> bool:
    """Return whether the handshake succeeds if the client trusts only the certificates in `trusted`."""
    server, client = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    server.load_cert_chain(server_file)
    client.load_verify_locations(cadata=trusted)
    buffers = ssl.MemoryBIO(), ssl.MemoryBIO()
    peers = (
        client.wrap_bio(buffers[0], buffers[1], server_hostname="lb1"),
        server.wrap_bio(buffers[1], buffers[0], server_side=True),
    )
    done = [False, False]
    for turn in range(12):
        try:
            peers[turn % 2].do_handshake()
            done[turn % 2] = True
        except ssl.SSLWantReadError:
            continue
        except ssl.SSLCertVerificationError:
            return False
    return all(done)
