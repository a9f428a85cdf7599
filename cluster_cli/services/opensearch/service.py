"""Declare OpenSearch, the proxy that checks its clients, and OpenSearch Dashboards."""

from collections.abc import Iterator
from functools import partial
from ipaddress import IPv4Address
from itertools import permutations

from cluster_cli.base.keys import password
from cluster_cli.contract.alerts import NON_URGENT_FACTOR, Alert, urgent_seconds
from cluster_cli.contract.declarations import (
    Certificate,
    Listener,
    RestartableUnit,
    SecretDeclaration,
    SystemAccount,
)
from cluster_cli.contract.document import Document
from cluster_cli.contract.drills import DrillClient, DrillTarget
from cluster_cli.contract.features import Cannot
from cluster_cli.contract.kernels import KernelNeed
from cluster_cli.contract.log_search import RECEIVER_SECRET, log_search, search_nodes
from cluster_cli.contract.members import Members, is_node_healthy, majority
from cluster_cli.contract.picture import Group, Layer, node_line
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.contract.software import Archive, LabProgram
from cluster_cli.contract.tunnels import Tunnel
from cluster_cli.services.opensearch import variables
from cluster_cli.services.opensearch.holdings import holdings, stores
from cluster_cli.services.opensearch.rules import rules, software
from cluster_cli.services.opensearch.status import STATUS
from cluster_cli.services.opensearch.variables import DATA, MEMBER_PORT, NAME, PROXY, SECTION, SERVER, UPKEEP
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.by_node import runs_nginx
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring
from cluster_cli.topology.sources import node_sources, operator_sources
from cluster_node.opensearch.api import PORT

METRIC, DASHBOARDS = "cluster_opensearch", f"{NAME}-dashboards"
DASHBOARDS_ACCOUNT = DASHBOARDS  # as the makers' package names it
DASHBOARDS_PORT, LOCAL_DASHBOARDS_PORT, LOOPBACK = 5601, 5602, IPv4Address("127.0.0.1")


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role of a node that runs OpenSearch."""
    if (search := log_search(cluster.topology)) and node in search.nodes:
        shared = variables.role_vars(cluster, search, node)
        yield Role(
            NAME,
            shared,
            (NAME,),
            (SERVER, PROXY, UPKEEP, *([DASHBOARDS] if search.dashboards else [])),
            (f"/run/{UPKEEP}/opensearch.prom",),
            disables=() if runs_nginx(cluster.topology, node) else ("nginx",),
            conflicts=(NAME, "elasticsearch"),
            archives=(
                Archive(
                    NAME,
                    shared["opensearch_source"] or "",
                    shared["opensearch_version"],
                    shared["opensearch_checksum"],
                ),
            ),
            later_packages=("opensearch/dashboards",) if search.dashboards else (),
        )


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports. Receivers and operators reach the proxy, and only OpenSearch's nodes reach each other."""
    if not topology.logs or not (search := topology.logs.search):
        return
    operators, is_alone = operator_sources(topology), len(search.nodes) == 1
    clients = (*node_sources(topology, topology.logs.nodes), *operators)
    peers = () if is_alone else node_sources(topology, search.nodes)
    behind_proxy = partial(
        Listener, SECTION, accounts=(SERVER, PROXY, *([DASHBOARDS_ACCOUNT] if search.dashboards else []))
    )
    for node in search.nodes:
        own = LOOPBACK if is_alone else cluster_addresses(topology).get(node)
        yield behind_proxy(node, PORT, "OpenSearch", "java", (), LOOPBACK)
        yield behind_proxy(node, MEMBER_PORT, "OpenSearch's members", "java", peers, own)
        for address in variables.proxy_addresses(topology, node):
            yield Listener(
                SECTION,
                node,
                search.port,
                "OpenSearch's proxy",
                "nginx",
                clients,
                address,
                moved_by="logs.search.port",
            )
            if search.dashboards:
                yield Listener(
                    SECTION, node, DASHBOARDS_PORT, "the proxy of Dashboards", "nginx", operators, address
                )
        if search.dashboards:
            yield behind_proxy(node, LOCAL_DASHBOARDS_PORT, "OpenSearch Dashboards", "", (), LOOPBACK)


def tunnels(topology: Topology) -> Iterator[Tunnel]:
    """Yield the port between the members, which has no TLS without the security plugin."""
    nodes = search_nodes(topology)
    yield from (Tunnel(node, MEMBER_PORT, other) for node, other in permutations(nodes, 2))


def kernels(topology: Topology) -> Iterator[KernelNeed]:
    """Yield the need for more open files and memory maps than a container may get."""
    if len(nodes := search_nodes(topology)) > 1:
        yield KernelNeed("OpenSearch with several nodes", nodes)


def restartable_units(topology: Topology, node: str) -> Iterator[RestartableUnit]:
    """Yield the server and the proxy of a node."""
    if node in search_nodes(topology):
        yield from map(RestartableUnit, (SERVER, PROXY))


def is_member(document: Document, node: str) -> bool:
    """Return whether a node is part of the cluster."""
    return is_node_healthy(document, node) and STATUS.of(document)["nodes"][node] == "member"


def members(topology: Topology) -> Iterator[Members]:
    """Yield the nodes. A single one may be lost, because the receivers search their files, and fill a new one."""
    if nodes := search_nodes(topology):
        is_alone = len(nodes) == 1
        yield Members(
            "log",
            "index",
            nodes,
            needed=0 if is_alone else majority(nodes),
            is_healthy=is_member,
            backlog=lambda document: int(STATUS.of(document)["health"] in ("yellow", "red")),  # red while it loads
            backlog_unit="index",
            impact=dict.fromkeys(nodes if is_alone else (), "searches read the receivers' files, which is slower"),
        )


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield OpenSearch. Its client logs records on another node, and searches the index for them."""
    for group in members(topology):
        assert topology.logs
        assert topology.logs.search
        writers = [node for node in topology.nodes if node not in group.nodes][:1]
        client = DrillClient(
            "records in the index",
            "logs.drill_index",
            nodes=tuple(writers),
            writes=True,
            copies=topology.logs.nodes[:1],
            catch_up_seconds=180,  # includes the start of OpenSearch, and the shipper's longest pause
        )
        yield DrillTarget(
            "logs/index",
            (group,),
            SERVER,
            MEMBER_PORT if len(group.nodes) > 1 else topology.logs.search.port,
            (client,) if writers else (),
            leader=lambda document: STATUS.of(document)["manager"],
            clients_wait=True,
        )


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts. None is urgent, because the receivers have all logs."""
    if not log_search(topology):
        return
    later = NON_URGENT_FACTOR * urgent_seconds(monitoring)
    for name, expression, summary in (
        ("OpenSearchDown", f"{METRIC}_member == 0", "OpenSearch on <instance> is down, or finds no majority"),
        ("LogIndexIncomplete", f"min({METRIC}_complete) == 0", "a part of the log index is missing"),
        ("LogIndexLacksCopies", f"max({METRIC}_missing_copies) > 0", "the log index lacks copies of some days"),
    ):
        yield Alert(name, expression, "warning", summary, later)


def picture(topology: Topology) -> Iterator[Group]:
    """Yield the nodes."""
    if search := log_search(topology):
        lines = (node_line("members", f"{METRIC}_member", search.nodes),)
        yield Group(SECTION, "Log index", Layer.SUPPORT, search.nodes, f"OpenSearch {search.version}", lines=lines)


def secret(name: str, purpose: str) -> SecretDeclaration:
    """Return the declaration of a password that the proxy checks."""
    return SecretDeclaration(
        name,
        purpose,
        password,
        lambda topology: [name] if log_search(topology) else [],
        stages=(NAME, "logs"),
        has_one_value=lambda *_: True,
    )


OPENSEARCH = Service(
    name=NAME,
    title="Set up OpenSearch",
    roles=(NAME,),
    on_node=on_node,
    rules=(rules,),
    software=software,
    kernels=kernels,
    members=members,
    listeners=listeners,
    tunnels=tunnels,
    certificates=lambda topology, node: [Certificate(NAME)] if node in search_nodes(topology) else [],
    secrets=(
        secret("log_search_password", 'the password of OpenSearch and its Dashboards (user "admin")'),
        secret(RECEIVER_SECRET, "lets the log receivers fill and search the index"),
    ),
    alerts=alerts,
    restartable_units=restartable_units,
    drills=drills,
    status=(STATUS,),
    picture=picture,
    needs=("certificates",),
    accounts=lambda topology: [SystemAccount(name, "logs") for name in (SERVER, PROXY) if log_search(topology)],
    data_folders={DATA: "the index of the logs"},
    not_backed_up={DATA: "the receivers fill the index again from their files"},
    holdings=holdings,
    stores=stores,
    stop_if_removed=(UPKEEP, PROXY, SERVER),
    lab_programs=(LabProgram("micromamba", "OpenSearch"),),
    dashboards="cluster_cli.services.opensearch.dashboards",
    cannot={
        "backup": Cannot("the receivers fill the log index again from their files"),
        "upgrade": Cannot(
            "OpenSearch is no package, so `cluster upgrade` keeps its version",
            "change `logs.search.version`, and run `cluster up`",
        ),
    },
)
