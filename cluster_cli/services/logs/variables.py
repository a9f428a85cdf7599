"""Build the variables of the role `logs`, which describe the senders, receivers and endpoints."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

from cluster_cli.contract.certificate_files import CA_FILE, folder
from cluster_cli.contract.connection import Access
from cluster_cli.contract.log_search import RECEIVER_SECRET, RECEIVER_USER, keep_days, log_search
from cluster_cli.contract.service import Cluster
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.fields import DAY, mebibytes
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.logs import LOGS_PORT, Endpoint
from cluster_cli.topology.model import Topology
from cluster_node.base.log_index import ENDPOINT, INDEX_FORMAT

CERTIFICATE = "logs"
DEFAULT_INDEX = "cluster-%Y.%m.%d"
SHIPPER_METRICS = "/run/cluster-log-shipper/logs.prom"
RECEIVER_METRICS = "/run/cluster-log-receiver/logs.prom"


def logs_vars(cluster: Cluster, name: str) -> dict[str, Any]:
    """Return the role variables for a node. The result is empty if logs are not collected."""
    topology = cluster.topology
    if topology.logs is None:
        return {}
    address_of = address_texts(topology, "cluster")
    is_receiver = name in topology.logs.nodes
    external = (endpoint_for_role(cluster.access, *entry) for entry in topology.logs.ship.items())
    return {
        "logs_receivers": [{"name": node, "address": address_of[node]} for node in topology.logs.nodes],
        "logs_files": [
            {"service": service, "path": path} for service, path in sorted(set(cluster.log_files(name)))
        ],
        "logs_queue_size": topology.logs.queue,
        "logs_receives": is_receiver,
        "logs_address": address_of[name],
        "logs_senders": [
            {"name": node, "address": address_of[node]} for node in (address_of if is_receiver else ())
        ],
        "logs_port": LOGS_PORT,
        "logs_certificate": folder(CERTIFICATE),
        "logs_authority": CA_FILE,
        "logs_keep_days": -(-topology.logs.keep // DAY),
        "logs_keep_security_days": -(-topology.logs.keep_security // DAY),
        "logs_keep_megabytes": mebibytes(topology.logs.keep_size) if topology.logs.keep_size else 0,
        "logs_ship": [*external, *index_endpoints(topology)] if is_receiver else [],
        "logs_cluster": topology.name,
    }


def endpoint_for_role(access: Access, name: str, endpoint: Endpoint) -> dict[str, Any]:
    """Return an endpoint in the form that the role expects, with the name of its secret but not the value."""
    secret_by_scheme = {"basic": endpoint.password, "ApiKey": endpoint.api_key, "Bearer": endpoint.token}
    return {
        "name": name,
        "kind": endpoint.kind,
        "url": endpoint.url,
        "index": (endpoint.index or DEFAULT_INDEX) if endpoint.elasticsearch else "",
        "tenant": endpoint.tenant or "",
        "ca": str(resolve_path(Path(access.topology), endpoint.ca)) if endpoint.ca else "",
        "authorization": next((scheme for scheme, secret in secret_by_scheme.items() if secret), ""),
        "user": endpoint.user or "",
        "secret": endpoint.secret or "",
    }


def index_endpoints(topology: Topology) -> Iterator[dict[str, Any]]:
    """Yield the cluster's own index as an endpoint, if there is one."""
    if search := log_search(topology):
        hosts = [address_texts(topology, "cluster")[node] for node in search.nodes]
        yield {
            "name": ENDPOINT,
            "kind": "elasticsearch",
            "url": f"https://{hosts[0]}:{search.port}",
            "index": INDEX_FORMAT,
            "authorization": "basic",
            "user": RECEIVER_USER,
            "secret": RECEIVER_SECRET,
            "own_index": {"hosts": hosts, "ca": CA_FILE, "keep_days": keep_days(topology)},
        }


def metrics_files(topology: Topology, node: str) -> list[str]:
    """Return the paths of a receiver's metrics files. Other nodes have no such files."""
    if topology.logs is None or node not in topology.logs.nodes:
        return []
    return [RECEIVER_METRICS, *([SHIPPER_METRICS] if topology.logs.is_shipped else [])]
