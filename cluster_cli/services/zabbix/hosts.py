"""Derive the hosts in Zabbix from the topology, with their groups, the makers' templates, and their macros."""

import re
from collections.abc import Iterator
from typing import Any

from cluster_cli.contract.service import Cluster
from cluster_cli.services.zabbix.network import AGENT_PORT, NAME
from cluster_cli.topology import by_node
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import host_names
from cluster_cli.topology.zabbix import ACCOUNT, WEB_STATUS_PORT

AGENT_UNIT, SERVER_UNITS = "zabbix-agent2", ("zabbix-server", "cluster-zabbix-php", "cluster-zabbix-web")
Macros = dict[str, str]


def host_name(topology: Topology, node: str) -> str:
    """Return the name of a node's host in Zabbix, which is the node's fully qualified name."""
    return max(host_names(topology, node), key=len)


def key_secret(node: str) -> str:
    """Return the name of the secret with the pre-shared key of a node's agent."""
    return f"zabbix_psk.{node}"


def services_on(cluster: Cluster, node: str) -> list[str]:
    """Return the systemd services that must run on a node."""
    assert cluster.topology.zabbix
    roles = (
        role for service in cluster.services if service.name != NAME for role in service.on_node(cluster, node)
    )
    units = {unit for role in roles for unit in role.units}
    units |= {AGENT_UNIT, *(SERVER_UNITS if node in cluster.topology.zabbix.server_nodes else ())}
    others = (".timer", ".socket", ".mount", ".automount", ".path", ".target")
    return sorted(unit.removesuffix(".service") for unit in units if not unit.endswith(others))


def templates(cluster: Cluster, node: str) -> Iterator[tuple[str, Macros]]:
    """Yield the makers' templates that fit a node, each with the macros that it needs."""
    yield "Linux by Zabbix agent", {}
    names = "|".join(re.sub(r"[.\\]", r"\\\g<0>", unit) for unit in services_on(cluster, node))
    yield (
        "Systemd by Zabbix agent 2",
        {
            "SYSTEMD.NAME.SERVICE.MATCHES": rf"^({names})\.service$",
            "SYSTEMD.NAME.SOCKET.MATCHES": "^$",
            # By default, the next discovery forgets a service that is stopped or disabled, and its problem too.
            "SYSTEMD.ACTIVESTATE.SERVICE.NOT_MATCHES": "^$",
            "SYSTEMD.UNITFILESTATE.SERVICE.MATCHES": ".*",
        },
    )
    engines, port = (
        {web.engine for web in by_node.webs(cluster.topology).get(node, {}).values()},
        str(WEB_STATUS_PORT),
    )
    if "nginx" in engines:
        yield "Nginx by Zabbix agent", {"NGINX.STUB_STATUS.HOST": "127.0.0.1", "NGINX.STUB_STATUS.PORT": port}
    if "apache" in engines:
        yield "Apache by Zabbix agent", {"APACHE.STATUS.PORT": port}
    if by_node.database_of(cluster.topology, node):  # the server knows the agent's account at its socket
        yield "MySQL by Zabbix agent 2", {"MYSQL.DSN": "unix:/run/mysqld/mysqld.sock", "MYSQL.USER": ACCOUNT}


def wanted_hosts(cluster: Cluster) -> Iterator[dict[str, Any]]:
    """Yield a host for each node, and one without an agent for the health of the cluster's own servers."""
    topology, zabbix, members = cluster.topology, cluster.topology.zabbix, cluster.members()
    assert zabbix
    own_macros = {name: str(value) for name, value in zabbix.macros.items()}
    for node in topology.nodes:
        makers = dict(templates(cluster, node))
        groups = {f"{topology.name}/{group.title}" for group in members if node in group.nodes}
        yield {
            "host": host_name(topology, node),
            "node": node,
            "address": address_texts(topology, "management")[node],
            "port": AGENT_PORT,
            "secret": key_secret(node),
            "groups": [topology.name, *sorted(groups)],
            "templates": sorted({*makers, *(name for name, nodes in zabbix.templates.items() if node in nodes)}),
            "macros": {name: value for macros in makers.values() for name, value in macros.items()} | own_macros,
        }
    if zabbix.server:
        yield {
            "host": server_host(topology),
            "groups": [topology.name],
            "templates": ["Zabbix server health"],
            "macros": own_macros,
        }


def server_host(topology: Topology) -> str:
    """Return the name of the host that stands for the active server."""
    return f"Zabbix server of {topology.name}"
