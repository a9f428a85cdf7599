"""Control the replication of a copy (a delayed replica on a standby): its source, its delay and its password.

If these settings change, MariaDB discards the changes that the copy has received but not applied. That does no
harm: the copy requests them again, starting at its applied position.
See "Global Transaction ID" in MariaDB's documentation.
"""

import os
import time
from contextlib import suppress

import pymysql

from cluster_node.base.copy_source import CopySource
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.mysql import Server
from cluster_node.base.replica_status import ReplicaStatus
from cluster_node.mariadb import gtid
from cluster_node.mariadb.replica import replica_status, stored_password
from cluster_node.mysql.source_selection import query_states
from cluster_node.standby.divergence import DIVERGED, has_diverged, record_positions
from cluster_node.standby.server import connect, position
from cluster_node.standby.settings import (
    Database,
    Settings,
    data_directory,
    database_settings,
    is_held,
    new_copy_file,
    read_settings,
)
from cluster_node.standby.source_choice import SourceHistory, best_source
from cluster_node.standby.state import copy_state, write_metrics

CHECK_SECONDS = 5.0


def follow(name: str) -> None:
    """Check one copy in an endless loop, and print the result whenever it changes."""
    settings, history, last_printed = read_settings(), SourceHistory(), ""
    config = database_settings(settings, name)
    while True:
        try:
            with connect(name) as server:
                check(server, settings, config, history)
            result = "replication is running"
        except (pymysql.MySQLError, OSError, RefusedError) as error:
            result = str(error.args[-1])
        if result != last_printed:
            print(result, flush=True)
        last_printed = result
        write_metrics(copy_state(config), name)
        time.sleep(CHECK_SECONDS)


def check(server: Server, settings: Settings, config: Database, history: SourceHistory) -> None:
    """Choose the source, and correct the replication if necessary."""
    name, current = config["name"], replica_status(server)
    history.record(current)
    held, applied = is_held(name), applied_position(server, config)
    if held and current and current.io == "Yes":
        return  # leave the server alone, because an operator may be using it
    nodes = query_states(settings, config, applied)[0]
    received = gtid.in_domain(current.received, config["domain"]) if current else ""
    record_positions(name, applied, [received, *(state["position"] for state in nodes.values())])
    if has_diverged(name):
        stop_diverged(server, current, held)
    source = best_source(current, nodes, applied, history)
    is_password_outdated = stored_password(data_directory(name)) != config["passwords"][0]
    if source and (current is None or current.host != source.address or is_password_outdated):
        change_source(server, settings, config, source)
        current = replica_status(server)
    for statement in corrective_statements(current, config["delay"], held):
        server.execute(statement)


def stop_diverged(server: Server, current: ReplicaStatus | None, held: bool) -> None:
    """Stop applying changes, and raise RefusedError.

    The copy still receives changes, so that an operator can hold it and apply those from before the jump.
    """
    if current and current.sql != "No" and not held:
        server.execute("STOP SLAVE SQL_THREAD")
    if current and current.io == "No":
        server.execute("START SLAVE IO_THREAD")
    raise RefusedError(DIVERGED)


def applied_position(server: Server, config: Database) -> str:
    """Return the copy's position, without the transactions that are local to one of the database's nodes.

    Until a new copy replicates for the first time, its position is read from a file.
    """
    try:
        applied = read_json(new_copy_file(config["name"]))["position"]
    except FileNotFoundError:
        applied = position(server)
    return gtid.in_domain(applied, config["domain"])


def change_source(server: Server, settings: Settings, config: Database, source: CopySource) -> None:
    """Make the copy replicate from `source`.

    The copy replicates only the database's GTID domain. The source's local transactions are in other domains, so
    they are marked as already applied.
    """
    local = gtid.outside_domain(source.get_json("/state")["position"], config["domain"])
    if replica_status(server):
        server.execute("STOP SLAVE")
    applied = applied_position(server, config)  # after the stop, or the last changes would be applied twice
    server.execute("SET GLOBAL gtid_slave_pos = %s", ",".join(filter(None, (applied, local))))
    server.execute(
        "CHANGE MASTER TO master_host = %s, master_port = %s, master_user = %s, master_password = %s,"
        " master_delay = %s, master_use_gtid = slave_pos, do_domain_ids = (%s), master_connect_retry = 1,"
        " master_ssl = 1, master_ssl_ca = %s, master_ssl_verify_server_cert = 1",
        source.address, config["port"], settings["user"], config["passwords"][0], config["delay"],
        config["domain"], settings["authority"],
    )  # fmt: skip
    with suppress(FileNotFoundError):
        os.unlink(new_copy_file(config["name"]))
    print(f"replicating from {source.name}, starting at {applied or 'the beginning'}", flush=True)


def corrective_statements(current: ReplicaStatus | None, delay: int, is_held: bool) -> list[str]:
    """Return the statements that start replication and correct its delay.

    A copy is held if an operator has stopped it from applying changes. A held copy only receives changes.
    """
    if current is None:
        return []
    if is_held:
        return ["START SLAVE IO_THREAD"] if current.io == "No" else []
    if current.delay != delay:
        return ["STOP SLAVE", f"CHANGE MASTER TO master_delay = {int(delay)}", "START SLAVE"]
    stopped = current.sql == "No" and not current.sql_error
    return ["START SLAVE"] if stopped or current.io == "No" else []
