"""Helpers for commands on a database that has two sites."""

from cluster_cli.contract.site_reports import PROGRAM, Reports, report_command
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.live import collect_outcomes
from cluster_cli.control.plan import refusal_error
from cluster_cli.topology.site_pairs import pair_of


def active_site(live: LiveDatabase) -> LiveDatabase:
    """Return the database at whichever of its two sites is active. If it has only one site, return `live`."""
    topology = live.workspace.topology
    if (pair := pair_of(topology, live.name)) is None:
        return live
    name = Reports.parse(pair, collect_outcomes(live, pair.nodes, report_command(pair))).record.active
    return live if name == live.name else LiveDatabase(name, topology.databases[name], live.workspace)


def wake_site(live: LiveDatabase, node: str) -> bool:
    """Ask the site controller to make a new primary writable now. Return whether the primary is writable.

    If a database has two sites, the controller (cluster-sites.service) decides whether a server is writable.
    Normally it does so only at fixed intervals. A database with one site has no controller, so the result is True.
    """
    return not pair_of(live.workspace.topology, live.name) or live.run(node, f"{PROGRAM} wake", seconds=30).rc == 0


def delete_site_history(live: LiveDatabase, node: str) -> None:
    """After a restore, prevent the other site from replicating from this site's restored data.

    To do so, drop the table in which this site records its history.
    """
    drop = "SET SESSION sql_log_bin = 0; DROP TABLE IF EXISTS mysql.cluster_site"
    drop_read_only = f"SET GLOBAL super_read_only = OFF; {drop}; SET GLOBAL super_read_only = ON"
    live.query(node, drop_read_only if live.database.engine == "mysql" else drop)


def refuse_passive(live: LiveDatabase, message: str) -> None:
    """Raise ClusterError with `message` if the database's other site is the active one."""
    if (active := active_site(live).name) != live.name:
        hint = f"use {active}, or first make this site the active one: cluster site switch {live.name}"
        raise refusal_error(message, f"it replicates from {active}, the active site", hint)
