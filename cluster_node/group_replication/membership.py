"""Make this node's server join or leave its group."""

from collections.abc import Sequence

import pymysql

from cluster_node.base.mysql import Server
from cluster_node.group_replication.connection import connect, kill_server, list_members
from cluster_node.mysql.group import (
    DELETE_RELAY_LOG,
    OFFLINE,
    ONLINE,
    RECEIVED_GTIDS_QUERY,
    in_working_group,
    own_state,
)
from cluster_node.mysql.remote import RemoteServer

PORT = 3306
# START GROUP_REPLICATION returns as soon as the server knows the other members. It does not wait for their data.
JOIN_TIMEOUT, LEAVE_TIMEOUT = 120, 10
Account = tuple[str, str]  # name and password


def explain_missing_group(addresses: Sequence[str], account: Account, ca_file: str, applied: str = "") -> str:
    """Return "" if a server at one of the addresses is in a healthy group. Otherwise, describe each server.

    If the GTID set `applied` is given, the server in the healthy group must also have applied all transactions in
    that set.
    """
    reasons = []
    for address in addresses:
        try:
            with RemoteServer(address, PORT, account, ca_file, seconds=2) as server:
                group = list_members(server)
                has_all = not applied or server.value("SELECT GTID_SUBSET(%s, @@GLOBAL.gtid_executed)", applied)
            if own_state(group) == ONLINE and in_working_group(group) and has_all:
                return ""
            reasons.append(f"{address} is {own_state(group)}")
        except (pymysql.MySQLError, OSError) as error:
            reasons.append(f"{address}: {error}")
    return "; ".join(reasons)


def join(state: str, addresses: Sequence[str], account: Account, ca_file: str) -> str:
    """Join the group, and return a message for the log. `state` is the server's current member state."""
    with connect(JOIN_TIMEOUT) as server:
        if state != OFFLINE:
            server.execute("STOP GROUP_REPLICATION")  # an expelled server is still partly a member
        received = "".join(row["received_transaction_set"] for row in server.rows(RECEIVED_GTIDS_QUERY))
        if received and not explain_missing_group(addresses, account, ca_file, received):
            server.execute(DELETE_RELAY_LOG)
        server.execute("START GROUP_REPLICATION")
    return f"joined the group; the state was {state}"


def leave(alone: bool, addresses: Sequence[str], account: Account, ca_file: str) -> str:
    """Leave the group. If this server was the only member, restart the group. Return what was done."""
    try:
        with connect(LEAVE_TIMEOUT) as server:
            server.execute("STOP GROUP_REPLICATION")
    except (pymysql.MySQLError, OSError):
        return kill_server()
    if not alone or not explain_missing_group(addresses, account, ca_file):
        return "left the group to join it again"
    start_group()
    return "started the group again"


def start_group() -> None:
    """Start the group with this server as its only member. Clients are refused until the group is up.

    If clients were allowed in, their commits could hang in the group's first view change (see stuck_commits.py).
    """
    with connect(JOIN_TIMEOUT) as server:
        server.execute("SET GLOBAL offline_mode = ON")
        server.execute("SET GLOBAL group_replication_bootstrap_group = ON")
        try:
            server.execute("START GROUP_REPLICATION")
        finally:
            server.execute("SET GLOBAL group_replication_bootstrap_group = OFF")
            server.execute("SET GLOBAL offline_mode = OFF")


def allow_clients(server: Server) -> str:
    """Turn off offline_mode, which a member turns on when it leaves its group. Return a log message, or ""."""
    if not server.value("SELECT @@offline_mode"):
        return ""
    server.execute("SET GLOBAL offline_mode = OFF")
    return "allowed clients again"
