"""Declare the ports on which the programs of monitoring nodes listen."""

from collections.abc import Iterator
from dataclasses import replace

from cluster_cli.contract.declarations import Listener
from cluster_cli.topology.addresses import LOOPBACK, traffic_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import ALERTMANAGER_PORT, GOSSIP_PORT, PROBER_PORT, PROMETHEUS_PORT
from cluster_cli.topology.sources import node_sources, operator_sources


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports of the monitoring nodes. Their clients are monitoring nodes, Grafana nodes and operators.

    Some process names below are truncated, because the kernel stores only the first 15 characters of a name.
    """
    monitoring_nodes = topology.monitoring.nodes if topology.monitoring else ()
    grafana_nodes = topology.monitoring.grafana_nodes if topology.monitoring else ()
    address_of, path = traffic_addresses(topology, "management"), ("monitoring",)
    peers = node_sources(topology, monitoring_nodes, "management")
    for node in monitoring_nodes:
        clients = (*peers, *operator_sources(topology))
        readers = (
            *node_sources(topology, (*monitoring_nodes, *grafana_nodes), "management"),
            *operator_sources(topology),
        )
        yield Listener(path, node, PROMETHEUS_PORT, "Prometheus", "prometheus", readers, address_of.get(node))
        yield Listener(
            path, node, ALERTMANAGER_PORT, "Alertmanager", "prometheus-aler", clients, address_of.get(node)
        )
        if topology.load_balancers:
            prober = Listener(path, node, PROBER_PORT, "probes of frontends", "prometheus-blac", (), LOOPBACK)
            yield replace(prober, accounts=("prometheus",))
        if len(monitoring_nodes) > 1:
            description = "Alertmanagers among each other"
            yield Listener(path, node, GOSSIP_PORT, description, "prometheus-aler", peers, address_of.get(node))
