"""Grafana, with the dashboards that a cluster needs."""

from collections.abc import Callable, Iterator
from typing import Any

from cluster_cli.base.keys import password
from cluster_cli.contract.connection import Access
from cluster_cli.contract.declarations import Listener, SecretDeclaration
from cluster_cli.contract.repositories import grafana_repository, repository_vars
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.monitoring.certificates import certificates
from cluster_cli.services.monitoring.variables import address_vars, tls
from cluster_cli.topology.addresses import traffic_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import GRAFANA_PORT, MONITORING_ACCOUNT, PROMETHEUS_PORT
from cluster_cli.topology.sources import operators

Vars = dict[str, Any]
PACKAGE = "grafana"


def serves(topology: Topology, node: str) -> bool:
    """Return whether a node serves Grafana."""
    return topology.monitoring is not None and node in topology.monitoring.grafana_nodes


def grafana_vars(topology: Topology, access: Access, node: str) -> Vars:
    """Return the variables of role grafana; empty if the node does not serve Grafana."""
    monitoring = topology.monitoring
    if monitoring is None or not serves(topology, node):
        return {}
    from cluster_cli.services.monitoring.dashboards import (
        dashboards,  # imported late: it is slow, and most clusters have no Grafana
    )

    return {
        **address_vars(topology, "grafana", node, GRAFANA_PORT),
        **tls("grafana"),
        "grafana_certificate_group": MONITORING_ACCOUNT,
        "grafana_cluster": topology.name,
        "grafana_interval_seconds": monitoring.interval_seconds,
        "grafana_sources": sources(topology, node),
        "grafana_dashboards": [each.name for each in dashboards(topology)],
        **({"grafana_repository": own} if (own := repository(topology, access, node)) else {}),
    }


def sources(topology: Topology, node: str) -> list[Vars]:
    """Return the Prometheus servers. The first is the default: the node's own server, if it runs one."""
    address_of = traffic_addresses(topology, "management")
    monitoring_nodes = topology.monitoring.nodes if topology.monitoring else ()
    return [
        {"name": name, "url": f"https://{address_of[name]}:{PROMETHEUS_PORT}"}
        for name in sorted(monitoring_nodes, key=lambda name: name != node)
    ]


def repository(topology: Topology, access: Access, node: str) -> Vars:
    """Return the Grafana package repository; empty if there is none.

    Unless the repository has a `pin`, it is used only for the Grafana package.
    """
    name = grafana_repository(topology, node)
    if not name:
        return {}
    variables = repository_vars(access, name, topology.system.repositories[name])
    return variables if variables["packages"] else variables | {"packages": [PACKAGE], "priority": 990}


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for nodes with Grafana.

    The role installs the package itself, so that a failed installation does not stop role base.
    """
    if variables := grafana_vars(cluster.topology, cluster.access, node):
        yield Role("grafana", variables, units=("grafana-server",))


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the port of Grafana, for operators."""
    address_of = traffic_addresses(topology, "management")
    for node in topology.monitoring.grafana_nodes if topology.monitoring else ():
        sources = operators(topology)
        yield Listener(("monitoring",), node, GRAFANA_PORT, "Grafana", "grafana", sources, address_of.get(node))


def needed_with_grafana(name: str) -> Callable[[Topology], list[str]]:
    """Return a function for `SecretDeclaration.needed`: topologies with Grafana need the secret with this name."""
    return lambda topology: [name] if topology.monitoring and topology.monitoring.grafana else []


GRAFANA = Service(
    name="grafana",
    title="Set up Grafana",
    roles=("grafana",),
    on_node=on_node,
    listeners=listeners,
    certificates=lambda topology, node: certificates(topology, node) if serves(topology, node) else (),
    secrets=(
        SecretDeclaration(
            "grafana_password",
            'the password of the Grafana administrator (user "admin")',
            password,
            needed_with_grafana("grafana_password"),
            stages=("grafana",),
        ),
        SecretDeclaration(
            "grafana_secret_key",
            "encrypts certificates and passwords in Grafana's own database",
            password,
            needed_with_grafana("grafana_secret_key"),
            stages=("grafana",),
            fixed="Grafana's stored passwords are encrypted with it",
        ),
    ),
    may_fail=True,
)
