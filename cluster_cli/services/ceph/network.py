"""Declare the ports of Ceph, and the frontend of its S3 gateway."""

from collections.abc import Iterator

from cluster_cli.contract.certificate_files import CA_FILE
from cluster_cli.contract.declarations import Listener
from cluster_cli.contract.frontends import ServiceFrontend
from cluster_cli.services.ceph.secrets import SECTION
from cluster_cli.topology.addresses import cluster_addresses, traffic_addresses
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.ceph_nodes import all_nodes, daemons
from cluster_cli.topology.frontends import Tls
from cluster_cli.topology.model import Topology
from cluster_cli.topology.sources import node_sources
from cluster_node.ceph.tools import GATEWAY_PORT, MONITOR_PORT, MONITOR_PROCESS

DAEMON_PORTS = range(7100, 7400)  # Ceph's own range would include Slurm's ports
GATEWAY_NAME = "ceph-gateway"  # the name in the certificate of each gateway


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports. Only the nodes of Ceph reach its daemons, and only the load balancer the gateways."""
    if not (ceph := topology.ceph):
        return
    nodes, address_of = daemons(topology), traffic_addresses(topology, "storage")
    members = node_sources(topology, all_nodes(topology), "storage")
    for node in dict.fromkeys(ceph.monitors):
        yield Listener(
            SECTION, node, MONITOR_PORT, "Ceph's monitor", MONITOR_PROCESS, members, address_of.get(node)
        )
    for node in dict.fromkeys((*nodes["mgr"], *nodes["osd"], *nodes["mds"])):
        yield Listener(SECTION, node, DAEMON_PORTS[0], "Ceph's daemons", "", members, last_port=DAEMON_PORTS[-1])
    if ceph.s3 and (balancer := topology.load_balancers.get(ceph.s3.through)):
        for node in dict.fromkeys(ceph.s3.nodes):
            sources, address = node_sources(topology, balancer.nodes), cluster_addresses(topology).get(node)
            yield Listener((*SECTION, "s3"), node, GATEWAY_PORT, "Ceph's S3 gateway", "radosgw", sources, address)


def server_name(node: str) -> str:
    """Return the name of a gateway in the load balancer, which allows fewer characters than a node's name."""
    name = node.replace(".", "-")
    return (name if name[0].isalpha() else f"n{name}")[:40].rstrip("-")


def frontends(topology: Topology) -> Iterator[ServiceFrontend]:
    """Yield the frontend of the gateway. The load balancer encrypts its own connections, too."""
    if not (topology.ceph and (gateway := topology.ceph.s3)):
        return
    options = f"ssl verify required ca-file {CA_FILE} verifyhost {GATEWAY_NAME}"
    servers = {
        "servers": {server_name(node): {"node": node, "options": options} for node in gateway.nodes},
        "port": GATEWAY_PORT,
        "balance": "leastconn",
        "check": {"path": "/swift/healthcheck", "interval": "2s", "timeout": "2s", "rise": 1},
    }
    yield ServiceFrontend(
        mode="http",
        tls=Tls(),
        balancer=gateway.through,
        through=(*SECTION, "s3", "through"),
        port_field=(*SECTION, "s3", "port"),
        bind=gateway.port,
        backend="ceph-s3",
        servers=Backend.model_validate(servers),
        box=(*SECTION, "s3"),
    )
