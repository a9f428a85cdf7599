"""Declare the Grafana service, which serves the dashboards that a cluster needs."""

from collections.abc import Callable, Iterator
from typing import Any

from cluster_cli.base.keys import password
from cluster_cli.contract.connection import Access
from cluster_cli.contract.declarations import Listener, SecretDeclaration
from cluster_cli.contract.picture import Group, Layer, unit_line
from cluster_cli.contract.repositories import grafana_repository, repository_vars
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.monitoring.certificates import certificates
from cluster_cli.services.monitoring.holdings import grafana_holdings, grafana_stores
from cluster_cli.services.monitoring.variables import address_vars, tls_vars
from cluster_cli.topology.addresses import traffic_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import GRAFANA_PORT, MONITORING_ACCOUNT, PROMETHEUS_PORT
from cluster_cli.topology.platforms import platform_of
from cluster_cli.topology.sources import operator_sources

Vars = dict[str, Any]


def serves_grafana(topology: Topology, node: str) -> bool:
    """Return whether a node serves Grafana."""
    return topology.monitoring is not None and node in topology.monitoring.grafana_nodes


def grafana_vars(cluster: Cluster, node: str) -> Vars:
    """Return the variables of the role `grafana`. The result is empty if the node does not serve Grafana."""
    topology, access, monitoring = cluster.topology, cluster.access, cluster.topology.monitoring
    if monitoring is None or not serves_grafana(topology, node):
        return {}
    from cluster_cli.contract.dashboards import declared_dashboards  # most clusters have no Grafana

    dashboards = declared_dashboards(cluster.services)
    return {
        **address_vars(topology, "grafana", node, GRAFANA_PORT),
        **tls_vars("grafana"),
        "grafana_certificate_group": MONITORING_ACCOUNT,
        "grafana_cluster": topology.name,
        "grafana_interval_seconds": monitoring.interval_seconds,
        "grafana_sources": data_sources(topology, node),
        "grafana_dashboards": [dashboard.name for dashboard in dashboards if dashboard.applies(topology)],
        **(
            {"grafana_repository": package_repository}
            if (package_repository := package_repository_vars(topology, access, node))
            else {}
        ),
    }


def data_sources(topology: Topology, node: str) -> list[Vars]:
    """Return the Prometheus servers that are Grafana's data sources.

    The first server is the default. If the node runs Prometheus itself, its own server comes first.
    """
    address_of = traffic_addresses(topology, "management")
    monitoring_nodes = topology.monitoring.nodes if topology.monitoring else ()
    return [
        {"name": name, "url": f"https://{address_of[name]}:{PROMETHEUS_PORT}"}
        for name in sorted(monitoring_nodes, key=lambda name: name != node)
    ]


def package_repository_vars(topology: Topology, access: Access, node: str) -> Vars:
    """Return the variables for the repository of the Grafana package, or {} if there is no such repository.

    The repository is used only for the Grafana package, unless the topology lists its packages in `pin`.
    """
    name = grafana_repository(topology, node)
    if not name or topology.system.bundle:
        return {}
    variables = repository_vars(access, name, topology.system.repositories[name])
    packages = platform_of(topology, node).package_names("grafana")
    return variables if variables["packages"] else variables | {"packages": packages, "priority": 990}


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for nodes with Grafana.

    The role `grafana` installs the Grafana package itself, although the role `base` normally installs packages.
    Otherwise, a failed installation of Grafana would make `base` fail too.
    """
    if variables := grafana_vars(cluster, node):
        yield Role("grafana", variables, units=("grafana-server",))


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield Grafana's port on each node that serves Grafana. Operators may connect to it."""
    address_of = traffic_addresses(topology, "management")
    for node in topology.monitoring.grafana_nodes if topology.monitoring else ():
        sources = operator_sources(topology)
        yield Listener(("monitoring",), node, GRAFANA_PORT, "Grafana", "grafana", sources, address_of.get(node))


def needed_with_grafana(name: str) -> Callable[[Topology], list[str]]:
    """Return a function for `SecretDeclaration.needed_names` that requires the secret if Grafana is configured."""
    return lambda topology: [name] if topology.monitoring and topology.monitoring.grafana else []


def picture(topology: Topology) -> Iterator[Group]:
    """Yield the nodes that serve Grafana."""
    if nodes := topology.monitoring.grafana_nodes if topology.monitoring else ():
        lines = (unit_line("servers", "grafana-server", nodes),)
        yield Group(("monitoring", "grafana"), "Grafana", Layer.SUPPORT, nodes, lines=lines)


GRAFANA = Service(
    name="grafana",
    title="Set up Grafana",
    roles=("grafana",),
    on_node=on_node,
    picture=picture,
    listeners=listeners,
    certificates=lambda topology, node: certificates(topology, node) if serves_grafana(topology, node) else (),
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
            why_not_rotatable="the passwords that Grafana stores are encrypted with this key",
        ),
    ),
    may_fail=True,
    needs=("monitoring",),
    data_folders={"/var/lib/grafana": "the dashboards and accounts of Grafana"},
    backed_up=("/var/lib/grafana",),
    holdings=grafana_holdings,
    stores=grafana_stores,
    data_advice={"grafana": "To move its dashboards, export them first, or copy /var/lib/grafana"},
)
