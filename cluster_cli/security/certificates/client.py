"""Issue client certificates whose keys are generated on the control machine."""

from datetime import datetime, timedelta

from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.hashes import SHA256

from cluster_cli.security.certificates.authority import (
    CLOCK_SKEW,
    Authority,
    authority_key_id,
    certificate_builder,
    distinguished_name,
    expiry_time,
    key_usage,
    signing_key,
    sorted_purposes,
)


def client_certificate(
    issuing: Authority, cluster: str, subject: str, now: datetime, lifetime: timedelta
) -> tuple[ec.EllipticCurvePrivateKey, x509.Certificate]:
    """Return a new key and its certificate. The certificate names no host, so it cannot be used for a server.

    `subject` describes who uses the certificate, and becomes the certificate's common name.
    """
    key = ec.generate_private_key(ec.SECP256R1())
    builder = certificate_builder(
        distinguished_name(subject, cluster),
        issuing.certificate.subject,
        key.public_key(),
        now - CLOCK_SKEW,
        expiry_time(issuing, now, lifetime),
    )
    builder = builder.add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
    builder = builder.add_extension(key_usage("digital_signature"), critical=True)
    builder = builder.add_extension(x509.ExtendedKeyUsage(sorted_purposes("client")), critical=True)
    builder = builder.add_extension(authority_key_id(issuing.certificate), critical=False)
    return key, builder.sign(signing_key(issuing), SHA256())
