"""Extra steps for a database with two sites. See also cluster_node/base/site_primary.py."""

import os
from pathlib import Path

import pymysql

from cluster_node.base.files import read_json
from cluster_node.base.mysql import Server
from cluster_node.base.site_permit import RUN
from cluster_node.base.site_primary import CHANNEL, SERVICE_SETTINGS, hurry, resign
from cluster_node.replication.engines import engine
from cluster_node.replication.settings import read_settings

NO_TABLE = 1146
ANY_TABLE = """SELECT 1 FROM information_schema.tables
    WHERE table_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys') LIMIT 1"""


def last_writer(server: Server) -> str:
    """Return the site that wrote the data last; empty if the data has never belonged to two sites."""
    try:
        return str(server.value("SELECT site FROM mysql.cluster_site") or "")
    except pymysql.ProgrammingError as error:
        if error.args[0] != NO_TABLE:
            raise
        return ""


def service_decides(server: Server) -> bool:
    """Return whether only cluster-sites.service may make this server writable.

    A running database that is getting its second site keeps working until that service is installed.
    """
    if not (site := read_settings().site):
        return False
    pairs = read_json(SERVICE_SETTINGS)["pairs"] if os.path.exists(SERVICE_SETTINGS) else ()
    is_installed = any(site in (pair["name"], pair["second"]) for pair in pairs)
    return is_installed or bool(last_writer(server)) or not server.rows(ANY_TABLE)


def follows_other_site(server: Server) -> bool:
    """Return whether the other site is the active one, or wrote the data last."""
    site = read_settings().site
    if not site or not (writer := last_writer(server)):
        return False
    reports = (read_json(str(path)) for path in Path(RUN).glob("*.json"))
    own = (each for each in reports if each["state"] and each["state"]["site"] == site)
    return writer != site or any(each["record"]["active"] != site for each in own)


def step_down(server: Server) -> None:
    """Stop acting as the primary of a site: end the replication from the other site, and stay read-only."""
    if read_settings().site:
        resign()
    try:
        if engine().replica_status(server, CHANNEL):  # a copy of a primary has this channel too
            for statement in engine().forget_other_site:
                server.execute(statement)
    except pymysql.MySQLError:
        if engine().replica_status(server, CHANNEL):  # otherwise cluster-sites.service has already removed it
            raise


def step_up(server: Server) -> None:
    """Tell cluster-sites.service about a new primary. At a new site, allow root to write, to create accounts."""
    if not last_writer(server):
        server.execute(engine().let_root_write)
    hurry()
