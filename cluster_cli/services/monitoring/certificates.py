"""Declare the certificate for mutual TLS between monitoring nodes and exporters."""

from collections.abc import Iterator

from cluster_cli.contract.certificate_files import MONITORING
from cluster_cli.contract.declarations import Certificate
from cluster_cli.topology.by_node import balancer_of
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import MONITORING_ACCOUNT


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificate for mutual TLS between monitoring nodes and exporters."""
    if topology.monitoring:
        balancer = balancer_of(topology, node)
        combined = bool(balancer and balancer[1].engine == "haproxy")
        yield Certificate(MONITORING, usage="both", group=MONITORING_ACCOUNT, combined=combined)
