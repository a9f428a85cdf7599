"""Certificates of frontends with TLS."""

from collections.abc import Iterator
from typing import Literal

from cluster_cli.contract.certificate_files import folder, frontend_certificate
from cluster_cli.contract.declarations import Certificate
from cluster_cli.topology.by_node import balancer_of
from cluster_cli.topology.fields import is_address
from cluster_cli.topology.frontends import Frontend, ServerCertificate
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import virtual_names


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificates of all frontends with TLS."""
    found = balancer_of(topology, node)
    if found is None:
        return
    key, balancer = found
    names, vips = virtual_names(topology, balancer)
    for front_name, frontend in balancer.frontends.items():
        for number, each in enumerate(frontend.tls.all_certificates if frontend.tls else ()):
            asked = tuple(name.lower() for name in each.names)
            yield Certificate(
                name=frontend_certificate(key, front_name, number),
                names=(*(name for name in asked if not is_address(name)), *names),
                addresses=(*(name for name in asked if is_address(name)), *vips),
                combined=balancer.engine == "haproxy",
                source=source(each),
                files=certificate_files(each),
            )


def certificate_names(owner: str, name: str, frontend: Frontend) -> list[str]:
    """Return the names of a frontend's certificates on the nodes."""
    number = len(frontend.tls.all_certificates) if frontend.tls else 0
    return [frontend_certificate(owner, name, each) for each in range(number)]


def named_certificates(owner: str, name: str, frontend: Frontend) -> dict[str, str]:
    """Return the directory of the certificate for each name, if the frontend has several certificates."""
    if frontend.tls is None or not frontend.tls.certificates:
        return {}
    folders = map(folder, certificate_names(owner, name, frontend))
    every = list(zip(frontend.tls.all_certificates, folders, strict=True))
    return {each.lower(): where for certificate, where in reversed(every) for each in certificate.names}


def source(certificate: ServerCertificate) -> Literal["authority", "files", "acme"]:
    """Return the source of a certificate."""
    if certificate_files(certificate):
        return "files"
    return "acme" if certificate.acme else "authority"


def certificate_files(certificate: ServerCertificate) -> tuple[str, str] | None:
    """Return the paths of the user's own certificate and key; None unless both are given."""
    given = certificate.certificate, certificate.key
    return (given[0], given[1]) if given[0] and given[1] else None
