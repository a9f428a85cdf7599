"""Helpers for commands on a database that has two sites."""

from cluster_cli.contract.site_reports import PROGRAM, Reports, question
from cluster_cli.databases.live import Live
from cluster_cli.databases.plan import refused
from cluster_cli.databases.questions import outcomes
from cluster_cli.topology.site_pairs import pair_of


def active_site(live: Live) -> Live:
    """Return the site of a database that takes the writes; the database itself if it has only one site."""
    topology = live.workspace.topology
    if (pair := pair_of(topology, live.name)) is None:
        return live
    name = Reports.of(pair, outcomes(live, pair.nodes, question(pair))).record.active
    return live if name == live.name else Live(name, topology.databases[name], live.workspace)


def wake_site(live: Live, node: str) -> bool:
    """Wait until cluster-sites.service has checked a new primary. Return false if the primary stays read-only.

    If the database has only one site, return true at once.
    """
    return not pair_of(live.workspace.topology, live.name) or live.run(node, f"{PROGRAM} wake", seconds=30).rc == 0


def forget_history(live: Live, node: str) -> None:
    """Delete the site history from restored data, so that the other site does not replicate from this data."""
    drop = "SET SESSION sql_log_bin = 0; DROP TABLE IF EXISTS mysql.cluster_site"
    as_root = f"SET GLOBAL super_read_only = OFF; {drop}; SET GLOBAL super_read_only = ON"
    live.ask(node, as_root if live.database.engine == "mysql" else drop)


def refuse_passive(live: Live, what: str) -> None:
    """Raise ClusterError with the message `what` if the other site of a database is the active one."""
    if (active := active_site(live).name) != live.name:
        hint = f"use {active}, or first make this site the active one: cluster site switch {live.name}"
        raise refused(what, f"it gets its data from {active}, the active site", hint)
