"""Declare the certificates of load balancers, and of their frontends that use TLS."""

from collections.abc import Iterator
from typing import Literal

from cluster_cli.base.addresses import is_address
from cluster_cli.contract.certificate_files import folder, frontend_certificate
from cluster_cli.contract.declarations import Certificate
from cluster_cli.topology.by_node import balancer_of
from cluster_cli.topology.frontends import Frontend, ServerCertificate
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import domain, virtual_names

OWN_CERTIFICATE = "balancer"  # for the statistics page and the other load balancers


def common_name(topology: Topology) -> str:
    """Return the name that the own certificates of all load balancers have."""
    return f"load-balancers.{domain(topology)}"


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificate of the load balancer itself, and those of all frontends with TLS."""
    entry = balancer_of(topology, node)
    if entry is None:
        return
    balancer_name, balancer = entry
    if balancer.engine != "lvs":
        yield Certificate(OWN_CERTIFICATE, (common_name(topology),), usage="both", combined=True)
    names, vips = virtual_names(topology, balancer)
    for frontend_name, frontend in balancer.frontends.items():
        for number, certificate in enumerate(frontend.tls.all_certificates if frontend.tls else ()):
            requested = tuple(name.lower() for name in certificate.names)
            yield Certificate(
                name=frontend_certificate(balancer_name, frontend_name, number),
                names=(*(name for name in requested if not is_address(name)), *names),
                addresses=(*(name for name in requested if is_address(name)), *vips),
                combined=balancer.engine == "haproxy",
                source=certificate_source(certificate),
                files=certificate_files(certificate),
            )


def certificate_names(owner: str, name: str, frontend: Frontend) -> list[str]:
    """Return the names under which the nodes store a frontend's certificates."""
    count = len(frontend.tls.all_certificates) if frontend.tls else 0
    return [frontend_certificate(owner, name, index) for index in range(count)]


def certificates_by_host(owner: str, name: str, frontend: Frontend) -> dict[str, str]:
    """Return the certificate directory for each host name; empty unless the frontend has several certificates."""
    if frontend.tls is None or not frontend.tls.certificates:
        return {}
    folders = map(folder, certificate_names(owner, name, frontend))
    pairs = list(zip(frontend.tls.all_certificates, folders, strict=True))
    return {host.lower(): directory for certificate, directory in reversed(pairs) for host in certificate.names}


def certificate_source(certificate: ServerCertificate) -> Literal["authority", "files", "acme"]:
    """Return where a certificate comes from: the cluster's CA, the user's own files, or ACME."""
    if certificate_files(certificate):
        return "files"
    return "acme" if certificate.acme else "authority"


def certificate_files(certificate: ServerCertificate) -> tuple[str, str] | None:
    """Return the paths of the user's own certificate and key; None unless both are given."""
    paths = certificate.certificate, certificate.key
    return (paths[0], paths[1]) if paths[0] and paths[1] else None
