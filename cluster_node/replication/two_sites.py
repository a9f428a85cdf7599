"""Perform the extra steps that a two-site database needs. See also cluster_node/base/site_primary.py."""

import os
from pathlib import Path

import pymysql

from cluster_node.base.files import read_json
from cluster_node.base.mysql import Server
from cluster_node.base.site_permit import RUN_DIR
from cluster_node.base.site_primary import CHANNEL, SERVICE_SETTINGS, request_check, resign
from cluster_node.replication.engines import engine
from cluster_node.replication.settings import read_settings

NO_SUCH_TABLE = 1146
ANY_TABLE_QUERY = """SELECT 1 FROM information_schema.tables
    WHERE table_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys') LIMIT 1"""


def last_writer(server: Server) -> str:
    """Return the site that last wrote to the data, or "" if the data has never belonged to two sites."""
    try:
        return str(server.value("SELECT site FROM mysql.cluster_site") or "")
    except pymysql.ProgrammingError as error:
        if error.args[0] != NO_SUCH_TABLE:
            raise
        return ""


def is_controlled_by_service(server: Server) -> bool:
    """Return whether the decision to make this server writable must be left to cluster-sites.service.

    An existing database must keep accepting writes while its second site is being added. For such a database, the
    result is therefore False until the service is installed.
    """
    if not (site := read_settings().site):
        return False
    pairs = read_json(SERVICE_SETTINGS)["pairs"] if os.path.exists(SERVICE_SETTINGS) else ()
    is_installed = any(site in (pair["name"], pair["second"]) for pair in pairs)
    return is_installed or bool(last_writer(server)) or not server.rows(ANY_TABLE_QUERY)


def follows_other_site(server: Server) -> bool:
    """Return whether the other site is the active site, or was the last to write to the data."""
    site = read_settings().site
    if not site or not (writer := last_writer(server)):
        return False
    reports = (read_json(str(path)) for path in Path(RUN_DIR).glob("*.json"))
    own_reports = (report for report in reports if report["state"] and report["state"]["site"] == site)
    return writer != site or any(report["record"]["active"] != site for report in own_reports)


def step_down(server: Server) -> None:
    """Stop acting as this site's primary: remove the replication from the other site, and stay read-only."""
    if read_settings().site:
        resign()
    try:
        if engine().replica_status(server, CHANNEL):  # a node that was cloned from a primary has this channel too
            for statement in engine().forget_other_site:
                server.execute(statement)
    except pymysql.MySQLError:
        if engine().replica_status(server, CHANNEL):  # cluster-sites.service may have just removed the channel
            raise


def step_up(server: Server) -> None:
    """Tell cluster-sites.service that this server has become the primary.

    If the data has never belonged to two sites, also let root write, so that root can create the accounts.
    """
    if not last_writer(server):
        server.execute(engine().let_root_write)
    request_check()
