"""Declare the ports of Zabbix, and the front end's place at the load balancer."""

from collections.abc import Iterator
from ipaddress import IPv4Address, IPv4Network

from cluster_cli.contract.declarations import Listener
from cluster_cli.contract.frontends import ServiceFrontend
from cluster_cli.topology import by_node
from cluster_cli.topology.addresses import traffic_addresses
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.frontends import Tls
from cluster_cli.topology.model import Topology
from cluster_cli.topology.servers import ClusterTls
from cluster_cli.topology.sources import all_node_sources, node_sources
from cluster_cli.topology.zabbix import WEB_STATUS_PORT

NAME, SECTION, SERVER = "zabbix", ("zabbix",), ("zabbix", "server")
AGENT_PORT, SERVER_PORT, FRONT_END_PORT = 10050, 10051, 10443
LOOPBACK = IPv4Address("127.0.0.1")


@cached_per_topology
def server_addresses(topology: Topology) -> list[str]:
    """Return the addresses from which the agents are asked."""
    assert topology.zabbix
    if topology.zabbix.existing:
        return list(map(str, topology.zabbix.existing.addresses))
    known = traffic_addresses(topology, "management")
    return [str(known[node]) for node in topology.zabbix.server_nodes if node in known]


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports. That of a server names no process, because only the active one listens."""
    if not (zabbix := topology.zabbix):
        return
    servers = tuple(map(IPv4Network, server_addresses(topology)))
    for node in topology.nodes:
        yield Listener(SECTION, node, AGENT_PORT, "Zabbix's agent", "zabbix_agent2", servers)
        if by_node.webs(topology).get(node):
            yield Listener(SECTION, node, WEB_STATUS_PORT, "the web server's counters", "", (), LOOPBACK)
    if server := zabbix.server:
        agents, balancer = all_node_sources(topology, "management"), topology.load_balancers.get(server.through)
        balancers = node_sources(topology, balancer.nodes if balancer else ())
        for node in server.nodes:
            yield Listener(SERVER, node, SERVER_PORT, "Zabbix's server", "", agents)
            yield Listener(SERVER, node, FRONT_END_PORT, "Zabbix's front end", "nginx", balancers)


def frontends(topology: Topology) -> Iterator[ServiceFrontend]:
    """Yield the frontend for browsers and the API. Every front end can serve every session."""
    if topology.zabbix and (server := topology.zabbix.server):
        servers = {
            "nodes": server.nodes,
            "port": FRONT_END_PORT,
            "tls": ClusterTls(),
            "server_timeout": "5m",  # as PHP's limit
            "retry_timeouts": False,
            "check": {"interval": "2s", "timeout": "2s", "rise": 1},
        }
        yield ServiceFrontend(
            mode="http",
            tls=Tls(),
            balancer=server.through,
            through=(*SERVER, "through"),
            port_field=(*SERVER, "port"),
            bind=server.port,
            backend=NAME,
            servers=Backend.model_validate(servers),
            box=SECTION,
        )
