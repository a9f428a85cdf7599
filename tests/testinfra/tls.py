"""TLS settings of test clients.

A client normally trusts the cluster's CA. If a frontend's certificate comes from the user or from an ACME service,
the client trusts the chain of that certificate instead.
"""

from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

from cryptography.x509 import Certificate, load_der_x509_certificate

from cluster_cli.base.certificates import describe, read_chain, to_pem
from cluster_cli.contract.secret_names import TLS_ISSUING
from cluster_cli.security.certificates.authority import Authority
from cluster_cli.security.certificates.external import acme_certificate, certificate_from_files
from cluster_cli.security.secrets.store import Secrets

CERT_DIR = "/etc/cluster/certificates"


@dataclass(frozen=True)
class Tls:
    """The TLS settings of a client.

    Attributes:
        chain: The trusted certificates in PEM format.
        name: The expected name in the server's certificate, or "" to expect the server's address.
    """

    chain: str
    name: str = ""


def frontend_settings(node: Any, frontend: dict[str, Any]) -> Tls | None:
    """Return the TLS settings for a frontend, None for plain text."""
    if "tls" not in frontend:
        return None
    declared = certificate_of(node, frontend)
    chain = external_chain(node, declared) if declared["source"] != "authority" else ""
    if not chain:
        return Tls(root_certificate(node.vars["cluster_secrets"], node.vars["cluster_name"]))
    names = describe(read_chain(chain)[0]).names
    return Tls(chain, next(iter(sorted(names)), "").replace("*", "www"))


def certificate_of(node: Any, frontend: dict[str, Any]) -> dict[str, Any]:
    """Return the declaration of a frontend's certificate."""
    matches = [
        row for row in node.vars["certificates_wanted"] if f"{CERT_DIR}/{row['name']}" in frontend["tls"].values()
    ]
    return dict(matches[0])


def external_chain(node: Any, declared: dict[str, Any]) -> str:
    """Return the chain of a certificate that the user or an ACME server supplied; empty if there is none yet."""
    if declared["source"] == "files":
        return certificate_from_files(
            Path(declared["certificate"]), Path(declared["key"]), node.vars["cluster_name"]
        ).chain
    secrets = Secrets.open(Path(node.vars["cluster_secrets"]), node.vars["cluster_name"])
    certificate = acme_certificate(secrets, declared["name"])
    return certificate.chain if certificate else ""


@cache
def root_certificate(secrets: str, cluster: str) -> str:
    """Return the cluster's root certificate from the secrets on the control machine."""
    stored = Secrets.open(Path(secrets), cluster).get(TLS_ISSUING)
    return to_pem([Authority.read(stored, TLS_ISSUING).root])


def parse_der(der: bytes) -> Certificate:
    """Parse a certificate in DER format."""
    return load_der_x509_certificate(der)
