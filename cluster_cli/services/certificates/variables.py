"""Build the variables of the role `certificates` from the certificates that a node's services declare."""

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
    address_maps = [
        cluster_addresses(topology),
        ipv6_addresses(topology),
        *(separate_addresses(topology, network) for network, _ in networks(topology)),
    ]
    return tuple(dict.fromkeys(str(by_node[node]) for by_node in address_maps if node in by_node))


def certificates_vars(cluster: Cluster, name: str) -> dict[str, Any]:
    """Return the variables of the role `certificates`; empty if the node's services need no certificates."""
    topology = cluster.topology
    # Certificates with the usage "server" come first. These are the certificates that clients see.
    declared = sorted(cluster.certificates(name), key=lambda declaration: declaration.usage != "server")
    if not declared:
        return {}
    return {
        "certificates_wanted": [
            certificate_for_role(topology, cluster.access, name, certificate) for certificate in declared
        ],
        "certificates_scope": ca_scope(topology, cluster.services),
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
def ca_scope(topology: Topology, services: Services) -> dict[str, list[str]]:
    """Return the DNS names and networks for which the cluster's CA must be able to issue certificates."""
    subnet, suffix = cluster_subnet(topology), domain(topology)
    names, addresses = {suffix}, set()
    for node in topology.nodes:
        for certificate in certificates(topology, services, node):
            if certificate.source != "files":
                names |= {*host_names(topology, node), *(name.removeprefix("*.") for name in certificate.names)}
                addresses |= {*node_addresses(topology, node), *certificate.addresses}
    outside_subnet = {
        str(ip_network(address)) for address in addresses if not subnet or ip_address(address) not in subnet
    }
    return {
        "names": sorted(name for name in names if not name.endswith(f".{suffix}")),
        "networks": sorted({*([str(subnet)] if subnet else []), *outside_subnet}),
    }
