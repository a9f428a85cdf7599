"""Build the variables of the role `opensearch`."""

from ipaddress import IPv4Address
from pathlib import Path
from typing import Any

from cluster_cli.contract.certificate_files import CA_FILE, folder
from cluster_cli.contract.log_search import keep_days
from cluster_cli.contract.service import Cluster
from cluster_cli.contract.software import Pin
from cluster_cli.topology.addresses import address_texts, traffic_addresses
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.log_search import LogSearch
from cluster_cli.topology.model import Topology
from cluster_node.opensearch.api import PORT

NAME, SECTION = "opensearch", ("logs", "search")
SERVER, PROXY, UPKEEP = "cluster-opensearch", "cluster-opensearch-proxy", "cluster-opensearch-upkeep"
PROGRAM, DATA = "python3 -IB /usr/local/lib/cluster/opensearch", "/var/lib/cluster-opensearch"
MEMBER_PORT = 9300
UPKEEP_SECONDS = 600  # without monitoring
LAB_PINS = {
    "3.5.0": Pin(NAME, "3.5.0", "hd8ed1ab_0", "e53a821b1dde61e93effdc9db32baa3e9d567d8523c31ef9ec74740aef85f740")
}
# Settings on which the firewall, the checks or the elections depend, by their beginning.
RESERVED = (
    *("cluster.name", "cluster.initial_", "discovery.", "node.name", "node.roles", "network.", "path."),
    *("http.host", "http.port", "http.bind_", "http.publish_", "transport.", "aux.transport."),
)


def server_settings(topology: Topology, search: LogSearch, node: str) -> dict[str, Any]:
    """Return the content of opensearch.yml."""
    addresses, is_alone = address_texts(topology, "cluster"), len(search.nodes) == 1
    several = {"discovery.seed_hosts": [addresses[name] for name in search.nodes]}
    return {
        "cluster.name": topology.name,
        "node.name": node,
        # New nodes would not join the cluster of a single node. So a change of the form starts with no data.
        "path.data": f"{DATA}/{'single' if is_alone else 'several'}",
        "path.logs": f"/run/{SERVER}",
        "http.host": "127.0.0.1",
        "http.port": PORT,
        "transport.host": "127.0.0.1" if is_alone else addresses[node],
        "transport.port": MEMBER_PORT,
        **({"discovery.type": "single-node"} if is_alone else several),
        "cluster.max_shards_per_node": 4000,  # one for each day of the longest `keep`
        **search.settings,
    }


def proxy_addresses(topology: Topology, node: str) -> list[IPv4Address]:
    """Return the addresses at which receivers and operators reach a node."""
    found = (traffic_addresses(topology, network).get(node) for network in ("cluster", "management"))
    return list(dict.fromkeys(address for address in found if address))


def role_vars(cluster: Cluster, search: LogSearch, node: str) -> dict[str, Any]:
    """Return the variables of a node."""
    topology = cluster.topology
    local = search.local_source and str(resolve_path(Path(cluster.access.topology), search.local_source))
    return {
        "opensearch_version": search.version,
        "opensearch_source": local or search.source or "",
        "opensearch_checksum": (search.checksum or LAB_PINS[search.version].sha256).lower(),
        "opensearch_memory": search.memory,
        "opensearch_settings": server_settings(topology, search, node),
        "opensearch_members": len(search.nodes),
        "opensearch_nodes": list(search.nodes),
        "opensearch_replicas": search.replica_count,
        "opensearch_keep_days": keep_days(topology),
        "opensearch_addresses": list(map(str, proxy_addresses(topology, node))),
        "opensearch_port": search.port,
        "opensearch_certificate": folder(NAME),
        "opensearch_authority": CA_FILE,
        "opensearch_dashboards": bool(search.dashboards),
        "opensearch_upkeep_seconds": topology.monitoring.interval // SECOND
        if topology.monitoring
        else UPKEEP_SECONDS,
    }
