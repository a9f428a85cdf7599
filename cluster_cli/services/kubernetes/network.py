"""Declare the addresses, ports and frontends of Kubernetes."""

from collections.abc import Iterator
from ipaddress import IPv4Network
from typing import Any

from cluster_cli.contract.declarations import Listener
from cluster_cli.contract.frontends import ServiceFrontend
from cluster_cli.topology.addresses import LOOPBACK, cluster_addresses, traffic_addresses
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.kubernetes import Kubernetes
from cluster_cli.topology.model import Topology
from cluster_cli.topology.sources import all_node_sources, node_sources
from cluster_node.kubernetes.tools import API_PORT, ETCD_PORT, PEER_PORT

SECTION = ("kubernetes",)
NODE_PORTS, HTTP_PORT, HTTPS_PORT = range(30000, 32768), 30080, 30443
NODE_PREFIX = 24
KUBELET_PORT, PROXY_PORT = 10250, 10256
# On the loopback address: containerd's streams, and the health and metrics of the servers.
LOCAL_PORTS, LOCAL_CONTROL_PORTS = (10010, 10248, 10249), (2381, 10257, 10259)
# The check comes before the cluster's CA exists on the load balancer. Clients verify the servers themselves.
API_SERVER = "check-ssl verify none on-marked-down shutdown-sessions"
CHECK = {"type": "http", "interval": "1s", "timeout": "3s", "fall": 2, "rise": 1}


def api_address(topology: Topology, kubernetes: Kubernetes) -> str:
    """Return the address at which clients reach the API and the Ingress."""
    balancer = topology.load_balancers[kubernetes.through]
    virtual = (vip.address for vip in balancer.virtual_ips if vip.address.version == 4)
    return str(next(virtual, None) or traffic_addresses(topology, "service")[balancer.nodes[0]])


def endpoint(topology: Topology, kubernetes: Kubernetes) -> str:
    """Return the address and port of the API."""
    return f"{api_address(topology, kubernetes)}:{kubernetes.port}"


def pod_subnets(topology: Topology, kubernetes: Kubernetes) -> dict[str, IPv4Network]:
    """Return each node's part of the pod range. It follows from the address, so other nodes do not change it."""
    pods, addresses = kubernetes.network.pods, cluster_addresses(topology)
    size = 1 << (32 - NODE_PREFIX)
    parts = max(1, pods.num_addresses // size)
    return {
        node: kubernetes.network.node_subnets.get(node)
        or IPv4Network((int(pods[0]) // size * size + int(addresses[node]) % parts * size, NODE_PREFIX))
        for node in kubernetes.nodes
        if node in addresses
    }


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports. Those of etcd are open to all nodes, because a removed member votes until it has left.

    Servers in pods name no process: they belong to no unit of the cluster, so they would count as somebody else's.
    """
    if not (kubernetes := topology.kubernetes):
        return
    balancer, pods = topology.load_balancers.get(kubernetes.through), (kubernetes.network.pods,)
    members = node_sources(topology, kubernetes.nodes)
    api_clients = (*members, *pods, *node_sources(topology, balancer.nodes if balancer else ()))
    for node in kubernetes.nodes:
        yield Listener(SECTION, node, KUBELET_PORT, "kubelet", "kubelet", (*members, *pods))
        yield Listener(SECTION, node, PROXY_PORT, "kube-proxy", "", (), accounts=())
        yield Listener(SECTION, node, NODE_PORTS[0], "NodePorts", "", (), last_port=NODE_PORTS[-1], forwarded=True)
        for port in (*LOCAL_PORTS, *(LOCAL_CONTROL_PORTS if node in kubernetes.control_plane else ())):
            yield Listener(SECTION, node, port, "Kubernetes", "", (), LOOPBACK, accounts=())
    for node in kubernetes.control_plane:
        yield Listener(SECTION, node, API_PORT, "the API of Kubernetes", "", api_clients)
        for port in (ETCD_PORT, PEER_PORT):
            yield Listener(SECTION, node, port, "etcd of Kubernetes", "", all_node_sources(topology))


def frontends(topology: Topology) -> Iterator[ServiceFrontend]:
    """Yield the frontends of the API and of the ingress controller."""
    if not (kubernetes := topology.kubernetes):
        return

    def frontend(name: str, field: tuple[str, ...], bind: int, servers: dict[str, Any]) -> ServiceFrontend:
        return ServiceFrontend(
            mode=servers["mode"],
            balancer=kubernetes.through,
            through=(*SECTION, "through"),
            port_field=(*SECTION, *field),
            bind=bind,
            backend=f"kubernetes-{name}",
            servers=Backend.model_validate(servers),
            box=(*SECTION, "workers") if "ingress" in field and kubernetes.workers else SECTION,
            tls_only=servers["mode"] == "tcp",
            clients=kubernetes.nodes,
            is_public="ingress" in field,
        )

    api = {
        "servers": {node: {"node": node, "options": API_SERVER} for node in kubernetes.control_plane},
        "port": API_PORT,
        "mode": "tcp",
        "balance": "leastconn",
        "check": {**CHECK, "path": "/readyz"},
        "stream_timeout": "8h",
    }
    yield frontend("api", ("port",), kubernetes.port, api)
    if kubernetes.ingress and kubernetes.ingress_nodes:
        http = {
            "nodes": kubernetes.ingress_nodes,
            "port": HTTP_PORT,
            "mode": "http",
            "check": {**CHECK, "path": "/ping"},
        }
        yield frontend("http", ("ingress", "port"), kubernetes.ingress.port, http)
        check = {**CHECK, "path": "/ping", "port": HTTP_PORT}
        https = {**http, "port": HTTPS_PORT, "mode": "tcp", "send_proxy": "v2", "check": check}
        yield frontend("https", ("ingress", "tls_port"), kubernetes.ingress.tls_port, https)
