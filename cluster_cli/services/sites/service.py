"""Databases with a second site: one site takes the writes, and the other follows it (docs/adr/0051)."""

from collections.abc import Iterator
from typing import Any

from cluster_cli.contract.certificate_files import AUTHORITY, folder
from cluster_cli.contract.declarations import Certificate, Listener
from cluster_cli.contract.secret_names import database_account
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.contract.site_reports import REPORTS
from cluster_cli.services.sites.alerts import alerts
from cluster_cli.services.sites.precheck import PRECHECK
from cluster_cli.services.sites.rules import RULES
from cluster_cli.services.sites.status import STATUS
from cluster_cli.topology.addresses import address_texts, cluster_addresses
from cluster_cli.topology.backup import SOURCE_PORT
from cluster_cli.topology.databases import DATABASE_PORT, REPLICATION_ACCOUNT
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import domain_id
from cluster_cli.topology.site_pairs import SITE_PORT, Pair, pairs, pairs_on
from cluster_cli.topology.sources import nodes

CERTIFICATE, UNIT = "sites", "cluster-sites"


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for the nodes of both sites, and for witnesses."""
    topology = cluster.topology
    if found := pairs_on(topology, node):
        variables = {
            "sites_node": node,
            "sites_address": address_texts(topology, "cluster")[node],
            "sites_port": SITE_PORT,
            "sites_source_port": SOURCE_PORT,
            "sites_certificate": folder(CERTIFICATE),
            "sites_authority": AUTHORITY,
            "sites_pairs": [described(topology, pair, node) for pair in found],
        }
        metrics = tuple(f"{REPORTS}/{pair.first}.prom" for pair in found if node in pair.data_nodes)
        yield Role("sites", variables, ("python3-pymysql",), (UNIT,), metrics)


def described(topology: Topology, pair: Pair, node: str) -> dict[str, Any]:
    """Return a pair as the role expects it. A witness gets no password."""
    address_of = address_texts(topology, "cluster")
    site_of = {member: site for site in pair.sites for member in topology.databases[site].nodes}
    return {
        "name": pair.first,
        "second": pair.second,
        "engine": topology.databases[pair.first].engine,
        "mode": topology.databases[pair.first].mode,
        "nodes": [
            {"name": each, "address": address_of[each], "site": site_of.get(each, "")} for each in pair.nodes
        ],
        "lease": pair.settings.lease // SECOND if pair.settings.witness else 0,
        "max_lag": max(1, topology.databases[site_of.get(node, pair.first)].max_lag // SECOND),
        "domain": domain_id(topology, pair.first),
        "port": DATABASE_PORT,
        "secret": database_account(pair.first, REPLICATION_ACCOUNT) if node in site_of else "",
    }


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the port of each node, for the other nodes of its pairs."""
    for node in dict.fromkeys(node for pair in pairs(topology).values() for node in pair.nodes):
        own = pairs_on(topology, node)
        sources = nodes(topology, tuple(other for pair in own for other in pair.nodes))
        path, address = ("databases", own[0].second, "second_site"), cluster_addresses(topology).get(node)
        yield Listener(path, node, SITE_PORT, "the state of sites", "python3", sources, address)


SITES = Service(
    name="sites",
    title="Connect the sites of databases",
    roles=("sites",),
    on_node=on_node,
    rules=RULES,
    listeners=listeners,
    certificates=lambda topology, node: (
        [Certificate(CERTIFICATE, usage="both")] if pairs_on(topology, node) else []
    ),
    alerts=alerts,
    status=(STATUS,),
    precheck=PRECHECK,
    stop_if_removed=(UNIT,),
)
