"""Variables of role certificates: the certificates that the services of a node declare."""

from ipaddress import ip_address, ip_network
from pathlib import Path
from typing import Any

from cluster_cli.contract.connection import Access
from cluster_cli.contract.declarations import Certificate
from cluster_cli.contract.service import Cluster, Services, certificates
from cluster_cli.topology.addresses import cluster_addresses, cluster_subnet, ipv6_addresses, separate_addresses
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import domain, host_names
from cluster_cli.topology.walks import networks


@cached_per_topology
def node_addresses(topology: Topology, node: str) -> tuple[str, ...]:
    """Return the addresses of a node, on all networks."""
    everywhere = [
        cluster_addresses(topology),
        ipv6_addresses(topology),
        *(separate_addresses(topology, network) for network, _ in networks(topology)),
    ]
    return tuple(dict.fromkeys(str(by_node[node]) for by_node in everywhere if node in by_node))


def certificates_vars(cluster: Cluster, name: str) -> dict[str, Any]:
    """Return the certificates of the node's services; empty if there are none."""
    topology = cluster.topology
    # The certificates of usage "server", which clients see, come first.
    declared = sorted(cluster.certificates(name), key=lambda each: each.usage != "server")
    if not declared:
        return {}
    return {
        "certificates_wanted": [
            certificate_for_role(topology, cluster.access, name, certificate) for certificate in declared
        ],
        "certificates_scope": scope(topology, cluster.services),
        "certificates_life_seconds": topology.certificates.life // SECOND,
    }


def certificate_for_role(
    topology: Topology, access: Access, node: str, certificate: Certificate
) -> dict[str, Any]:
    """Return a certificate, as the role expects it."""
    files = [str(resolve_path(Path(access.topology), path)) for path in certificate.files or ()]
    row = vars(certificate) | {
        "names": sorted({*certificate.names, *host_names(topology, node)}),
        "addresses": sorted({*certificate.addresses, *node_addresses(topology, node)}),
        "certificate": files[0] if files else "",
        "key": files[1] if files else "",
    }
    del row["files"]
    return row


@cached_per_topology
def scope(topology: Topology, services: Services) -> dict[str, list[str]]:
    """Return the names and networks that the cluster's authority must be able to certify."""
    subnet, suffix = cluster_subnet(topology), domain(topology)
    names, addresses = {suffix}, set()
    for node in topology.nodes:
        for certificate in certificates(topology, services, node):
            if certificate.source != "files":
                names |= {*host_names(topology, node), *(name.removeprefix("*.") for name in certificate.names)}
                addresses |= {*node_addresses(topology, node), *certificate.addresses}
    outside = {
        str(ip_network(address)) for address in addresses if not subnet or ip_address(address) not in subnet
    }
    return {
        "names": sorted(name for name in names if not name.endswith(f".{suffix}")),
        "networks": sorted({*([str(subnet)] if subnet else []), *outside}),
    }
