"""Define the service that encrypts, with strongSwan, the connections that other services declare as tunnels."""

from collections.abc import Iterator
from typing import Any

from cluster_cli.contract.certificate_files import CA_FILE, folder
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.contract.tunnels import CERTIFICATE, identity
from cluster_cli.topology.addresses import address_texts

UNITS = ("cluster-ipsec", "cluster-ipsec-guard")


def peers(cluster: Cluster, node: str) -> list[dict[str, Any]]:
    """Return each address at the other end of a node's tunnels, with the ports on both sides."""
    rows: dict[str, dict[str, Any]] = {}
    for tunnel in cluster.tunnels(node):
        addresses, serves = address_texts(cluster.topology, tunnel.network), tunnel.server == node
        peer = tunnel.client if serves else tunnel.server
        ends = {
            "name": identity(cluster.topology, peer),
            "address": addresses[peer],
            "own_address": addresses[node],
        }
        row = rows.setdefault(addresses[peer], {**ends, "ports": [], "own_ports": []})
        key = "own_ports" if serves else "ports"
        row[key] = sorted({*row[key], tunnel.port})
    return list(rows.values())


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for a node at the end of a tunnel."""
    if rows := peers(cluster, node):
        variables = {
            "ipsec_name": identity(cluster.topology, node),
            "ipsec_peers": rows,
            "ipsec_certificate": folder(CERTIFICATE),
            "ipsec_authority": CA_FILE,
        }
        yield Role(
            "ipsec",
            variables,
            ("ipsec",),
            UNITS,
            disables=("strongswan",),
            conflicts=("ipsec", "strongswan-starter"),
        )


IPSEC = Service(
    name="ipsec",
    title="Encrypt connections with IPsec",
    roles=("ipsec",),
    on_node=on_node,
    needs=("certificates",),
    stop_if_removed=UNITS,
    applies_together=True,
)
