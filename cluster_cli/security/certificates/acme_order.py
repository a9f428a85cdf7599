"""Order a certificate from an ACME service (RFC 8555).

Orders use the stateless form of the HTTP-01 challenge: every load balancer can answer the challenge for any token.
No challenge file has to be deployed, and it does not matter which load balancer the ACME service contacts.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding, load_pem_private_key

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.keys import ecdsa_private_key
from cluster_cli.security.certificates.acme_account import load_account_key
from cluster_cli.security.certificates.external import ExternalCertificate, with_newline

TIMEOUT = timedelta(seconds=90)
USER_AGENT = "cluster"
PORT_HINT = "the ACME service must be able to reach the load balancer at these names, on port 80"
# What to do about an error, by the last part of its type (RFC 8555 section 6.7).
HINTS = {
    "connection": PORT_HINT,
    "incorrectResponse": PORT_HINT,
    "dns": "each name needs a DNS record that the ACME service can resolve to the load balancer",
    "caa": "allow this ACME service in the CAA records of these names",
    "rateLimited": "wait until the limit of the ACME service has ended, then repeat this command",
    "rejectedIdentifier": "the ACME service does not issue certificates for such a name; correct `tls.names`",
    "invalidContact": "correct `certificates.acme.email`",
    "unsupportedContact": "correct `certificates.acme.email`",
    "externalAccountRequired": "use an ACME service that needs no external account",
    "serverInternal": "repeat this command later",
}


@dataclass(frozen=True)
class AcmeService:
    """An ACME service, and the cluster's account with it.

    Attributes:
        directory: The URL of the service's ACME directory.
        account: The account's private key in PEM format.
        email: The contact address of the account.
        authority: A file with the CA certificate of the service, or None to use the system's trusted CAs.
    """

    directory: str
    account: str
    email: str | None = None
    authority: Path | None = None


def order_certificate(service: AcmeService, names: Sequence[str]) -> ExternalCertificate:
    """Order a certificate with a new key for these names. On failure, raise ClusterError with the reason."""
    try:
        import acme.errors
        import requests
    except ImportError:
        raise ClusterError(
            "the ACME library is not installed",
            why="a frontend has `acme: true`",
            hint="pip install 'cluster-toolkit[acme]'",
        ) from None
    key = ecdsa_private_key()
    try:
        return ExternalCertificate(with_newline(place_order(service, signing_request(key, names))), key)
    except (acme.errors.Error, requests.RequestException, ValueError) as error:
        raise ClusterError(
            f"the ACME service issued no certificate for {', '.join(names)}",
            where=service.directory,
            why=error_text(error),
            hint=error_hint(error),
        ) from None


def place_order(service: AcmeService, request: bytes) -> str:
    """Place the order, answer the challenges, and return the certificate chain."""
    client, account = log_in(service)
    placed_order = client.new_order(request)
    for authorization in placed_order.authorizations:
        if authorization.body.status.name == "pending":  # skip names that the service has already validated
            for challenge in authorization.body.challenges:
                if challenge.chall.typ == "http-01":
                    client.answer_challenge(challenge, challenge.response(account))
    deadline = datetime.now() + TIMEOUT  # no time zone, because the library compares it with naive local time
    return str(client.poll_and_finalize(placed_order, deadline).fullchain_pem)


def log_in(service: AcmeService) -> tuple[Any, Any]:
    """Return a client that is logged in to the account, and the account's key as a JSON Web Key."""
    from acme import client, errors, messages
    from josepy.jwk import JWKRSA

    account = JWKRSA(key=load_account_key(service.account))
    trusted: Any = str(service.authority) if service.authority else True  # a CA file, or True for the system's CAs
    network = client.ClientNetwork(account, user_agent=USER_AGENT, verify_ssl=trusted)
    acme_client = client.ClientV2(client.ClientV2.get_directory(service.directory, network), network)
    registration = messages.NewRegistration.from_data(email=service.email, terms_of_service_agreed=True)
    try:
        acme_client.new_account(registration)
    except errors.ConflictError as conflict:
        acme_client.query_registration(
            messages.RegistrationResource(uri=conflict.location, body=messages.Registration())
        )
    return acme_client, account


def load_private_key(text: str) -> ec.EllipticCurvePrivateKey:
    """Load a private key from PEM. Raises ValueError if it is not an ECDSA key."""
    key = load_pem_private_key(text.encode(), password=None)
    if not isinstance(key, ec.EllipticCurvePrivateKey):
        raise ValueError("the key is not an ECDSA key")
    return key


def signing_request(key: str, names: Sequence[str]) -> bytes:
    """Return a certificate signing request (PEM) for these names."""
    builder = x509.CertificateSigningRequestBuilder().subject_name(x509.Name([]))
    alternative_names = x509.SubjectAlternativeName([x509.DNSName(name) for name in names])
    request = builder.add_extension(alternative_names, critical=False).sign(load_private_key(key), SHA256())
    return request.public_bytes(Encoding.PEM)


def error_text(error: Exception) -> str:
    """Return the service's error as one line, with the reason for each failed challenge."""
    failed = getattr(error, "failed_authzrs", None)
    if not failed:
        return str(getattr(error, "error", error)) or "it did not finish the order"
    reasons = (
        f"{authorization.body.identifier.value}: {challenge.error.detail}"
        for authorization in failed
        for challenge in authorization.body.challenges
        if challenge.error
    )
    return "; ".join(reasons)


def error_hint(error: Exception) -> str:
    """Return what to do about an error of an order."""
    import acme.errors
    import requests

    if failed := getattr(error, "failed_authzrs", None):
        errors = (challenge.error for row in failed for challenge in row.body.challenges if challenge.error)
        return "; ".join(dict.fromkeys(HINTS.get(error_type(item), PORT_HINT) for item in errors)) or PORT_HINT
    if isinstance(error, requests.exceptions.SSLError):
        return "if the ACME service has a private CA, put its certificate in `certificates.acme.authority`"
    if isinstance(error, acme.errors.TimeoutError):
        return f"the ACME service did not finish within {TIMEOUT.seconds} s; repeat this command later"
    if kind := error_type(error.error if isinstance(error, acme.errors.IssuanceError) else error):
        return HINTS.get(kind, "correct what the ACME service objects to, then repeat this command")
    return "check `certificates.acme.directory`, and that this machine can reach it"


def error_type(error: object) -> str:
    """Return the last part of the type of an error that the service sent; "" for any other error."""
    return str(getattr(error, "typ", "")).rpartition(":")[2]
