"""Control the replication of a copy: its source, its delay and its password.

A copy does not need to preserve changes that it has received but not applied. It requests them again, starting at
its applied position (MariaDB's documentation, "Global Transaction ID").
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
from cluster_node.mysql.source_selection import states
from cluster_node.standby.server import connect, position
from cluster_node.standby.settings import (
    Database,
    Settings,
    data_directory,
    database,
    is_held,
    new_copy_file,
    read_settings,
)
from cluster_node.standby.source_choice import Experience, best_source
from cluster_node.standby.state import state, write_metrics

CHECK_SECONDS = 5.0


def follow(name: str) -> None:
    """Check one copy in an endless loop, and print each change."""
    settings, experience, printed = read_settings(), Experience(), ""
    wanted = database(settings, name)
    while True:
        try:
            with connect(name) as server:
                check(server, settings, wanted, experience)
            result = "replication works"
        except (pymysql.MySQLError, OSError, RefusedError) as error:
            result = str(error.args[-1])
        if result != printed:
            print(result, flush=True)
        printed = result
        write_metrics(state(wanted), name)
        time.sleep(CHECK_SECONDS)


def check(server: Server, settings: Settings, wanted: Database, experience: Experience) -> None:
    """Choose the source, and correct the replication if necessary."""
    name, current = wanted["name"], replica_status(server)
    experience.record(current)
    held = is_held(name)
    if held and current and current.io == "Yes":
        return  # an operator may be using the server
    reached = applied_position(server, wanted)
    source = best_source(current, states(settings, wanted, reached)[0], reached, experience)
    outdated = stored_password(data_directory(name)) != wanted["passwords"][0]
    if source and (current is None or current.host != source.address or outdated):
        change_source(server, settings, wanted, source)
        current = replica_status(server)
    for statement in corrections(current, wanted["delay"], held):
        server.execute(statement)


def applied_position(server: Server, wanted: Database) -> str:
    """Return the position of the copy, leaving out the local transactions of the database's nodes.

    Until a new copy replicates for the first time, its position is read from a file.
    """
    try:
        applied = read_json(new_copy_file(wanted["name"]))["position"]
    except FileNotFoundError:
        applied = position(server)
    return gtid.in_domain(applied, wanted["domain"])


def change_source(server: Server, settings: Settings, wanted: Database, source: CopySource) -> None:
    """Set the source. Local transactions of nodes have other domains, and are not replicated."""
    reached = applied_position(server, wanted)
    local = gtid.outside_domain(source.ask("/state")["position"], wanted["domain"])
    if replica_status(server):
        server.execute("STOP SLAVE")
    server.execute("SET GLOBAL gtid_slave_pos = %s", ",".join(filter(None, (reached, local))))
    server.execute(
        "CHANGE MASTER TO master_host = %s, master_port = %s, master_user = %s, master_password = %s,"
        " master_delay = %s, master_use_gtid = slave_pos, do_domain_ids = (%s), master_connect_retry = 1,"
        " master_ssl = 1, master_ssl_ca = %s, master_ssl_verify_server_cert = 1",
        source.address, wanted["port"], settings["user"], wanted["passwords"][0], wanted["delay"],
        wanted["domain"], settings["authority"],
    )  # fmt: skip
    with suppress(FileNotFoundError):
        os.unlink(new_copy_file(wanted["name"]))
    print(f"replicates from {source.name}, from {reached or 'the beginning'} on", flush=True)


def corrections(current: ReplicaStatus | None, delay: int, is_held: bool) -> list[str]:
    """Return the statements that start replication and correct its delay. A held copy only receives changes."""
    if current is None:
        return []
    if is_held:
        return ["START SLAVE IO_THREAD"] if current.io == "No" else []
    if current.delay != delay:
        return ["STOP SLAVE", f"CHANGE MASTER TO master_delay = {int(delay)}", "START SLAVE"]
    stopped = current.sql == "No" and not current.sql_error
    return ["START SLAVE"] if stopped or current.io == "No" else []
