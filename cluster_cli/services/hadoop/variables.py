"""Build the variables of the role `hadoop`."""

from collections.abc import Iterable
from pathlib import Path
from typing import Any

from cluster_cli.contract.certificate_files import CA_FILE, folder
from cluster_cli.contract.coordination import certificate_name, password_name
from cluster_cli.services.hadoop import security
from cluster_cli.services.hadoop.network import NAME, trusted_nodes
from cluster_cli.services.hadoop.properties import client_files, server_files
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.fields import SECOND, mebibytes
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.hadoop import Hadoop
from cluster_cli.topology.model import Topology

# For the versions that a lab can fetch: the SHA-512 of the names and contents of all jars (see control/hadoop).
LAB_CHECKSUMS = {
    "3.5.0": "d391c812d36cdfefc05d037051c6b32c6cf018e6d4e33b62d0f1ccfe87622c16"
    "cc69f005d7134f514cdad6e16962c67d15f77fae749dc64c93f0d97d9174712b"
}


def servers_of(topology: Topology, hadoop: Hadoop, node: str) -> list[str]:
    """Return the kinds of servers that run on a node. A drained node runs no NodeManager."""
    stopped = "nodemanager" if topology.nodes[node].drained else ""
    return [server for server, nodes in hadoop.servers.items() if node in nodes and server != stopped]


def decommissioned(topology: Topology, hadoop: Hadoop) -> list[str]:
    """Return the drained DataNodes, unless the others are too few to take over their blocks."""
    drained = [node for node in hadoop.datanodes if topology.nodes[node].drained]
    return drained if len(hadoop.datanodes) - len(drained) >= hadoop.replication else []


def addresses_of(topology: Topology, nodes: Iterable[str]) -> dict[str, str]:
    """Return the address of each of these nodes."""
    return {node: address_texts(topology, "cluster")[node] for node in nodes}


def node_vars(topology: Topology, hadoop: Hadoop, node: str) -> dict[str, Any]:
    """Return the variables that differ between nodes."""
    servers = servers_of(topology, hadoop, node)
    return {
        "hadoop_node": node,
        "hadoop_address": address_texts(topology, "cluster")[node],
        "hadoop_servers": servers,
        "hadoop_is_client": node in trusted_nodes(topology, hadoop),
        "hadoop_kerberos": security.role_vars(topology, hadoop, node),
        "hadoop_server_files": server_files(topology, hadoop, node) if servers else {},
    }


@cached_per_topology
def shared_vars(topology: Topology, topology_path: str) -> dict[str, Any]:
    """Return the variables that are the same on all nodes."""
    hadoop = topology.hadoop
    assert hadoop
    local = hadoop.local_source and str(resolve_path(Path(topology_path), hadoop.local_source))
    addresses = addresses_of(topology, trusted_nodes(topology, hadoop))
    return {
        "hadoop_name": topology.name,
        "hadoop_version": hadoop.version,
        "hadoop_source": local or hadoop.source or "",
        "hadoop_checksum": (hadoop.checksum or LAB_CHECKSUMS[hadoop.version]).lower(),
        "hadoop_nodes": {server: addresses_of(topology, nodes) for server, nodes in hadoop.servers.items()},
        "hadoop_decommissioned": decommissioned(topology, hadoop),
        "hadoop_drained": [node for node in addresses if topology.nodes[node].drained],
        "hadoop_racks": {
            address: f"/{site}" for node, address in addresses.items() if (site := topology.nodes[node].site)
        },
        "hadoop_directories": list(hadoop.directories),
        "hadoop_namenode_megabytes": mebibytes(hadoop.namenode_memory),
        "hadoop_server_megabytes": mebibytes(hadoop.server_memory),
        "hadoop_client_files": client_files(topology, hadoop),
        "hadoop_zookeeper_certificate": folder(certificate_name(hadoop.coordination)),
        "hadoop_zookeeper_secret": password_name(hadoop.coordination, NAME),
        "hadoop_authority": CA_FILE,
        "hadoop_metrics_seconds": topology.monitoring.interval // SECOND if topology.monitoring else 0,
    }
