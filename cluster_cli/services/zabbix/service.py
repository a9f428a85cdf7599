"""Declare Zabbix: an agent on every node, its host in Zabbix, and optionally the servers with their front ends."""

from collections.abc import Iterator

from cluster_cli.base.keys import hexadecimal_key, password
from cluster_cli.contract.alerts import Alert, urgent_seconds
from cluster_cli.contract.declarations import Certificate, RestartableUnit, SecretDeclaration, SystemAccount
from cluster_cli.contract.document import Document
from cluster_cli.contract.drills import DrillClient, DrillTarget
from cluster_cli.contract.features import Cannot
from cluster_cli.contract.members import Members, is_node_healthy
from cluster_cli.contract.picture import Group, Layer, Link, unit_line
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.zabbix.holdings import holdings
from cluster_cli.services.zabbix.hosts import AGENT_UNIT, SERVER_UNITS, key_secret, server_host
from cluster_cli.services.zabbix.network import NAME, SECTION, SERVER_PORT, frontends, listeners
from cluster_cli.services.zabbix.rules import rules, software
from cluster_cli.services.zabbix.status import STATUS, WORKING
from cluster_cli.services.zabbix.variables import agent_vars, hosts_vars, server_vars
from cluster_cli.topology import by_node
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring
from cluster_cli.topology.zabbix import ACCOUNT

ADMIN_PASSWORD, API_TOKEN, SERVER_UNIT = "zabbix_admin_password", "zabbix_api_token", SERVER_UNITS[0]


def server_nodes(topology: Topology) -> tuple[str, ...]:
    """Return the nodes that run a server."""
    return topology.zabbix.server_nodes if topology.zabbix else ()


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the agent, a server, and on a few nodes the role that registers all hosts."""
    topology, zabbix = cluster.topology, cluster.topology.zabbix
    if not zabbix:
        return
    yield Role("zabbix_agent", agent_vars(topology, zabbix, node), ("zabbix_agent",), (AGENT_UNIT,))
    if zabbix.server and node in zabbix.server.nodes:
        variables, rivals = (
            server_vars(topology, zabbix.server, node),
            () if by_node.runs_nginx(topology, node) else ("nginx",),
        )
        yield Role("zabbix_server", variables, ("zabbix_server",), SERVER_UNITS, conflicts=rivals)
    if node in (zabbix.server_nodes or list(topology.nodes)[:2]):
        yield Role("zabbix_hosts", hosts_vars(cluster, zabbix))


def is_serving(document: Document, node: str) -> bool:
    """Return whether a server is active, or ready to take over from one that is."""
    row = STATUS.of(document)
    return is_node_healthy(document, node) and row["servers"][node] in WORKING and bool(row["active"])


def members(topology: Topology) -> Iterator[Members]:
    """Yield the servers."""
    if nodes := server_nodes(topology):
        impact = dict.fromkeys(nodes, "if it is the active server, Zabbix pauses until another has taken over")
        yield Members("servers of", NAME, nodes, is_healthy=is_serving, impact=impact)


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield the servers. The client hands them values, and waits until each is in the database."""
    if topology.zabbix and (server := topology.zabbix.server):
        nodes, settings = server_nodes(topology), {"host": server_host(topology)}
        client = DrillClient(
            "zabbix values", "zabbix.drill", settings, nodes=nodes, writes=True, copies=nodes, start_seconds=20
        )
        yield DrillTarget(
            "zabbix/servers",
            tuple(members(topology)),
            SERVER_UNIT,
            SERVER_PORT,
            (client,),
            leader=lambda document: STATUS.of(document)["active"],
            needs_force="" if len(nodes) > 1 else "it has one server",
            not_survived={"port-blocked": "a server stays active as long as it reaches the database"},
            takeover_seconds=server.failover_delay // SECOND,
        )


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the one alert that Zabbix cannot raise itself."""
    if server_nodes(topology):
        expr = f'max(cluster_unit_active{{unit="{SERVER_UNIT}"}}) == 0'
        yield Alert("ZabbixDown", expr, "critical", "No server of Zabbix runs", urgent_seconds(monitoring))


def restartable_units(topology: Topology, node: str) -> Iterator[RestartableUnit]:
    """Yield the agent, the server and the front end."""
    yield from map(RestartableUnit, (AGENT_UNIT,) if topology.zabbix else ())
    yield from map(RestartableUnit, SERVER_UNITS if node in server_nodes(topology) else ())


def picture(topology: Topology) -> Iterator[Group | Link]:
    """Yield the cluster's own servers, or the addresses of the user's."""
    if not (zabbix := topology.zabbix):
        return
    agents = unit_line("agents", AGENT_UNIT, topology.nodes)
    if server := zabbix.server:
        lines = (unit_line("servers", SERVER_UNIT, server.nodes), agents)
        yield Group(SECTION, "Zabbix", Layer.APPLICATIONS, server.nodes, "server, front end", lines=lines)
        yield Link(SECTION, ("databases", server.database))
    elif zabbix.existing:
        addresses = tuple(map(str, zabbix.existing.addresses))
        yield Group(SECTION, "Zabbix", Layer.SUPPORT, note="your own", addresses=addresses, lines=(agents,))


ZABBIX = Service(
    name=NAME,
    title="Set up Zabbix",
    roles=("zabbix_agent", "zabbix_server", "zabbix_hosts"),
    on_node=on_node,
    rules=(rules,),
    software=software,
    holdings=holdings,
    members=members,
    frontends=frontends,
    listeners=listeners,
    certificates=lambda topology, node: [Certificate(NAME)] if node in server_nodes(topology) else [],
    secrets=(
        SecretDeclaration(
            key_secret("<node>"),
            "encrypts the connections between Zabbix and the agent on <node>",
            hexadecimal_key,
            lambda topology: map(key_secret, topology.nodes if topology.zabbix else ()),
            stages=(NAME,),
        ),
        SecretDeclaration(
            ADMIN_PASSWORD,
            "the first password of Zabbix's user Admin",
            password,
            lambda topology: [ADMIN_PASSWORD] if server_nodes(topology) else [],
            stages=(NAME,),
            why_not_rotatable="it is set only once, so that you can choose your own",
            leak_hint="change the password in Zabbix's front end",
        ),
        SecretDeclaration(
            API_TOKEN,
            "the token with which the cluster calls the API of its own Zabbix",
            hexadecimal_key,
            lambda topology: [API_TOKEN] if server_nodes(topology) else [],
            stages=(NAME,),
        ),
    ),
    alerts=alerts,
    restartable_units=restartable_units,
    drills=drills,
    status=(STATUS,),
    picture=picture,
    needs=("database", "web", "load_balancer", "keepalived"),
    accounts=lambda topology: [SystemAccount(ACCOUNT, NAME)] if topology.zabbix else [],
    data_advice={
        "zabbix-agent": "Copy its own parameters to `zabbix.agent_config` first",
        "zabbix-server": "To keep its history, load a dump of its database into the schema for Zabbix first",
    },
    stop_if_removed=(AGENT_UNIT, *SERVER_UNITS),
    applies_together=True,
    hooks={"alerts": "zabbix.api:zabbix_alerts", "before_down": "zabbix.api:disable_hosts"},
    not_in_twin={"receivers of alerts and logs": ("zabbix.existing", "zabbix.server.receivers")},
    dashboards="cluster_cli.services.zabbix.dashboards",
    cannot={"backup": Cannot("Zabbix has no backup of its own; its data is in that of its database")},
)
