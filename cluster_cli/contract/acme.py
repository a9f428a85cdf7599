"""The certificates that come from an ACME service, and the accounts that order them."""

from dataclasses import dataclass
from hashlib import sha256

from cluster_cli.contract.certificate_files import frontend_certificate
from cluster_cli.contract.secret_names import ACME_ACCOUNT
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology
from cluster_cli.topology.walks import server_certificates


@dataclass(frozen=True)
class RequestedCertificate:
    """A certificate to order.

    Attributes:
        certificate: The name under which the certificate is installed on the nodes.
        names: The DNS names that the certificate must cover.
        balancer: The name of the load balancer that serves it.
    """

    certificate: str
    names: tuple[str, ...]
    balancer: str


@cached_per_topology
def requested_certificates(topology: Topology) -> tuple[RequestedCertificate, ...]:
    """Return the certificates that the topology requests."""
    return tuple(
        RequestedCertificate(
            frontend_certificate(str(path[1]), str(path[3]), number),
            tuple(name.lower() for name in certificate.names),
            str(path[1]),
        )
        for path, number, _, certificate in server_certificates(topology)
        if certificate.acme
    )


def account_secret(topology: Topology, balancer: str) -> str:
    """Return the name of the secret with a load balancer's account key.

    Whoever has the key can get certificates for all names whose challenges are answered with it. So load balancers
    share a key only if they share a name, and the name of the secret changes with their nodes.
    """
    requested, balancers, size = requested_certificates(topology), {balancer}, 0
    while size < len(balancers):
        size = len(balancers)
        names = {name for row in requested if row.balancer in balancers for name in row.names}
        balancers |= {row.balancer for row in requested if names.intersection(row.names)}
    nodes = sorted(node for name in balancers for node in topology.load_balancers[name].nodes)
    return f"{ACME_ACCOUNT}.{sha256(' '.join(nodes).encode()).hexdigest()[:12]}"
