"""The service `sites`, for databases and shares that have a second site (docs/adr/0051).

The active site accepts the writes, and the passive site replicates from it. The two sites are called a pair. A
pair can have a witness, which is a node at a third site that holds no data of the pair.
"""

from collections.abc import Iterator
from typing import Any

from cluster_cli.contract.certificate_files import CA_FILE, folder
from cluster_cli.contract.declarations import Certificate, Listener
from cluster_cli.contract.picture import Group, Layer, Line, Link, Reading, unit_line
from cluster_cli.contract.secret_names import database_account
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.contract.site_reports import REPORT_DIRECTORY
from cluster_cli.services.sites.alerts import alerts
from cluster_cli.services.sites.holdings import holdings
from cluster_cli.services.sites.precheck import PRECHECK
from cluster_cli.services.sites.rules import RULES
from cluster_cli.services.sites.status import STATUS
from cluster_cli.topology.addresses import address_texts, cluster_addresses
from cluster_cli.topology.backup import SOURCE_PORT
from cluster_cli.topology.databases import DATABASE_PORT, REPLICATION_ACCOUNT
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import domain_id
from cluster_cli.topology.shares import BRICKS_DIRECTORY
from cluster_cli.topology.site_pairs import SITE_PORT, Pair, all_pairs, pairs_on, share_site_settings, site_nodes
from cluster_cli.topology.sources import node_sources

CERTIFICATE, UNIT, LEASE_GUARD = "sites", "cluster-sites", "cluster-share-lease"


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for the nodes of both sites, and for witnesses."""
    topology = cluster.topology
    if node_pairs := pairs_on(topology, node):
        variables = {
            "sites_node": node,
            "sites_address": address_texts(topology, "cluster")[node],
            "sites_port": SITE_PORT,
            "sites_source_port": SOURCE_PORT,
            "sites_certificate": folder(CERTIFICATE),
            "sites_authority": CA_FILE,
            "sites_pairs": [database_entry(topology, pair, node) for pair in node_pairs if not pair.is_share],
            "sites_shares": [share_entry(topology, pair) for pair in node_pairs if pair.is_share],
        }
        metrics = tuple(f"{REPORT_DIRECTORY}/{pair.first}.prom" for pair in node_pairs if node in pair.data_nodes)
        copies_files = any(pair.is_share and node in pair.data_nodes for pair in node_pairs)
        packages = ("sites", "sites/files") if copies_files else ("sites",)
        yield Role("sites", variables, packages, (UNIT, LEASE_GUARD) if copies_files else (UNIT,), metrics)


def pair_entry(topology: Topology, pair: Pair) -> dict[str, Any]:
    """Return the fields of a pair that the role expects for both databases and shares."""
    address_of = address_texts(topology, "cluster")
    site_of = {member: site for site in pair.sites for member in site_nodes(topology, pair, site)}
    return {
        "name": pair.first,
        "second": pair.second,
        "nodes": [
            {"name": node, "address": address_of[node], "site": site_of.get(node, "")} for node in pair.nodes
        ],
        "lease": pair.settings.lease // SECOND if pair.settings.witness else 0,
    }


def share_entry(topology: Topology, pair: Pair) -> dict[str, Any]:
    """Return a pair of shares as the role expects it."""
    return pair_entry(topology, pair) | {
        "interval": share_site_settings(topology, pair).interval // SECOND,
        "folder": BRICKS_DIRECTORY,
    }


def database_entry(topology: Topology, pair: Pair, node: str) -> dict[str, Any]:
    """Return a pair of databases as the role expects it. A witness gets no password."""
    first, second = (topology.databases[site] for site in pair.sites)
    return pair_entry(topology, pair) | {
        "engine": first.engine,
        "mode": first.mode,
        "max_lag": max(1, (second if node in second.nodes else first).max_lag // SECOND),
        "domain": domain_id(topology, pair.first),
        "port": DATABASE_PORT,
        "secret": database_account(pair.first, REPLICATION_ACCOUNT) if node in pair.data_nodes else "",
    }


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the port on which the nodes of a pair exchange their state. It is open only to nodes of that pair."""
    for node in dict.fromkeys(node for pair in all_pairs(topology) for node in pair.nodes):
        node_pairs = pairs_on(topology, node)
        sources = node_sources(topology, tuple(other for pair in node_pairs for other in pair.nodes))
        address = cluster_addresses(topology).get(node)
        yield Listener(node_pairs[0].path, node, SITE_PORT, "the state of sites", "python3", sources, address)


def picture(topology: Topology) -> Iterator[Group | Link]:
    """Yield a link between the sites of each pair, and a group with the pair's state and its witness."""
    for pair in all_pairs(topology):
        first, second = ((f"{pair.kind}s", site) for site in pair.sites)
        prefix = "cluster_share_site" if pair.is_share else "cluster_site"
        selector, witness = f'{{{pair.kind}="{pair.first}"}}', pair.settings.witness
        writable = f"max by (group) ({prefix}_writable{selector})"
        following = f"max({prefix}_following{selector})"
        lines = (
            Line("writes", (Reading(writable, "<group> active", cases={0: ("<group> read-only", "plain")}),)),
            Line(
                "replication",
                (
                    Reading(following, "running", cases={0: ("stopped", "bad")}),
                    Reading(f"min({prefix}_delay_seconds{selector})", "<duration> behind", "plain"),
                ),
            ),
            *([unit_line("witness", UNIT, [witness])] if witness else []),
        )
        duties = {witness: "witness"} if witness else {}
        yield Group(
            pair.path,
            f"Sites · {pair.first}",
            Layer.COPIES,
            tuple(duties),
            " and ".join(pair.sites),
            duties=duties,
            lines=lines,
        )
        yield Link(first, second, "second site")


SITES = Service(
    name="sites",
    title="Connect the sites of databases and shares",
    roles=("sites",),
    on_node=on_node,
    picture=picture,
    rules=RULES,
    listeners=listeners,
    certificates=lambda topology, node: (
        [Certificate(CERTIFICATE, usage="both")] if pairs_on(topology, node) else []
    ),
    alerts=alerts,
    status=(STATUS,),
    precheck=PRECHECK,
    holdings=holdings,
    stop_if_removed=(LEASE_GUARD, UNIT),
    needs=("database",),
    data_folders={"/var/lib/cluster-sites": "the state files and unreplicated writes of the site"},
    not_backed_up={"/var/lib/cluster-sites": "it describes this site alone, and must not return with older data"},
    not_in_twin={"hooks": ("databases.*.second_site.hook", "shares.*.second_site.hook")},
)
