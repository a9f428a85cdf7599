"""Copy all data with MySQL's clone plugin, over TLS.

The receiving node starts an empty server. That server clones the data from the donor (the sending node), and then
restarts (MySQL's manual, "Cloning Remote Data"). The previous data is moved away first, so the copy also works if
the data directory is a mount point.
"""

import os
import shutil
import threading
import time
from pathlib import Path
from typing import Any

import pymysql

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.base.mounts import is_mount_point
from cluster_node.base.mysql import Server
from cluster_node.replication import old_data, paths, service
from cluster_node.replication.copy_progress import record_progress
from cluster_node.replication.engines import engine
from cluster_node.replication.follow import follow
from cluster_node.replication.settings import Settings, read_settings

PEER_WAIT_SECONDS = 120  # how long to wait for the other node to be ready
COPY_SECONDS = 86400
# If the donor's commits are waiting for replicas, the donor restarts its server before it sends a copy. A clone
# that began before that restart fails with one of these errors, and has to be started again.
TRANSIENT_ERRORS = ("Connect failed", "could not find existing clone")
CONNECTION_LOST = (2006, 2013)  # expected, because the server restarts after the clone
PROGRESS_QUERY = (
    "SELECT CAST(SUM(estimate) AS SIGNED) AS expected, CAST(SUM(data) AS SIGNED) AS received"
    " FROM performance_schema.clone_progress"
)


def wait_until_sent() -> None:
    """Wait until the receiving node has finished cloning. Give up if that node does not connect in time.

    A failed clone is reported by the receiving node, not by this function.
    """
    deadline, connected = time.monotonic() + PEER_WAIT_SECONDS, False
    server = service.connect()
    while connected or time.monotonic() <= deadline:
        active = any(row["Command"].lower() == "clone" for row in server.rows("SHOW PROCESSLIST"))
        if connected and not active:
            return
        connected = connected or active
        time.sleep(0.05)


def receive(donor: str, source: str) -> dict[str, Any]:
    """Replace this node's data with a copy from the node `donor`, then replicate from the node `source`."""
    started_at, settings = time.monotonic(), read_settings()
    old_data_dir = start_empty_server()
    Path(paths.incomplete_copy_file()).write_text("{}\n", encoding="utf-8")
    clone(settings, donor)
    byte_count = old_data.directory_size(paths.DATA)
    record_progress(byte_count, byte_count, "starting")
    server = wait_for_restart(settings)
    server.execute(engine().stop)
    server.execute(engine().forget_source)  # the clone contains the donor's replication settings
    follow(source)
    record_progress(byte_count, byte_count, "done")
    seconds = round(time.monotonic() - started_at, 1)
    return {"bytes": byte_count, "seconds": seconds, "aside": old_data_dir, "position": engine().position(server)}


def start_empty_server() -> str:
    """Start an empty server. Return the directory with the previous data, or "" if no data was kept."""
    disposable = old_data.is_disposable()
    if disposable and not paths.is_empty() and not os.path.exists(paths.incomplete_copy_file()):
        service.start()
        return ""
    service.kill()
    old_data_dir = "" if disposable else preserve_data()
    if not os.path.isdir(paths.DATA):
        os.mkdir(paths.DATA, mode=0o750)
        shutil.chown(paths.DATA, "mysql", "mysql")
    for path in data_entries():
        shutil.rmtree(path) if os.path.isdir(path) and not os.path.islink(path) else os.unlink(path)
    engine().initialize()
    service.start()
    return old_data_dir


def preserve_data() -> str:
    """Move the data to a new directory next to the data directory, and return the new directory.

    If the data directory is a mount point, the data is copied instead.
    """
    old_data_dir = old_data.new_folder()
    if not is_mount_point(paths.DATA):
        os.rename(paths.DATA, old_data_dir)
        os.mkdir(paths.DATA)
        shutil.copystat(old_data_dir, paths.DATA)
        shutil.chown(paths.DATA, "mysql", "mysql")
        return old_data_dir
    needed, free = old_data.directory_size(paths.DATA), shutil.disk_usage(os.path.dirname(old_data_dir)).free
    if free < needed + old_data.RESERVED_BYTES:
        service.start()
        raise RefusedError(
            f"there is no room next to {paths.DATA} to keep the previous data: {needed >> 20} MB are needed, "
            f"{free >> 20} MB are free"
        )
    os.mkdir(old_data_dir)
    shutil.copystat(paths.DATA, old_data_dir)
    shutil.chown(old_data_dir, "mysql", "mysql")
    run("cp", "-a", f"--target-directory={old_data_dir}", *data_entries())
    return old_data_dir


def data_entries() -> list[str]:
    """Return the paths in the data directory, except the directory in which a restore keeps the previous data."""
    return sorted(
        {os.path.join(paths.DATA, name) for name in os.listdir(paths.DATA)} - {paths.restore_aside_folder()}
    )


def clone(settings: Settings, donor: str) -> None:
    """Make the server clone the donor. Raises RefusedError if that fails."""
    server, address = service.connect(COPY_SECONDS), settings.address(donor)
    server.execute("SET GLOBAL clone_valid_donor_list = %s", f"{address}:{settings.port}")
    server.execute("SET GLOBAL super_read_only = OFF")  # read_only stays ON
    sql = f"CLONE INSTANCE FROM %s@%s:{settings.port} IDENTIFIED BY %s REQUIRE SSL"
    deadline = time.monotonic() + PEER_WAIT_SECONDS
    while errors := try_clone(server, sql, settings.user, address, settings.passwords[0]):
        if not any(text in errors[0] for text in TRANSIENT_ERRORS) or time.monotonic() > deadline:
            raise RefusedError(f"the copy from {donor} failed: {errors[0]}")
        time.sleep(1)


def try_clone(server: Server, sql: str, *values: str) -> list[str]:
    """Run one attempt to clone, and record its progress. Return the errors."""
    errors: list[str] = []
    thread = threading.Thread(target=execute_clone, args=(server, errors, sql, *values))
    thread.start()
    connection_id = server.connection.thread_id()
    while thread.is_alive():
        thread.join(0.5)
        monitor_clone(connection_id, errors)
    return errors


def execute_clone(server: Server, errors: list[str], sql: str, *values: str) -> None:
    """Execute CLONE, and append any error to `errors`. A lost connection does not count as an error.

    The connection is lost when the copy is complete, because the server then restarts.
    """
    try:
        server.execute(sql, *values)
    except pymysql.MySQLError as error:
        if error.args[0] not in CONNECTION_LOST:
            errors.append(error.args[-1])


def monitor_clone(connection_id: int, errors: list[str]) -> None:
    """Record the progress, and stop the copy if the disk is too small.

    If performance_schema is off, the size of the data directory is recorded as the progress.
    """
    try:
        server = service.connect(5)
        row = server.rows(PROGRESS_QUERY)[0]
        expected, received = row["expected"] or 0, row["received"] or 0
        free = shutil.disk_usage(paths.DATA).free
        if expected - received > free and not errors:
            errors.append(
                f"not enough disk space: {expected - received >> 20} MB are needed, {free >> 20} MB are free"
            )
            server.execute(f"KILL {connection_id}")
    except pymysql.MySQLError:
        return  # the server is restarting
    byte_count = received or old_data.directory_size(paths.DATA)
    record_progress(byte_count, max(expected, byte_count), "copying")


def wait_for_restart(settings: Settings) -> Server:
    """Wait until the server has restarted with the copy, and return a connection.

    The restart is over when super_read_only is on: clone() turned it off, and the configuration turns it on again.
    """
    deadline = time.monotonic() + service.START_SECONDS
    while time.monotonic() < deadline:
        server = service.wait_for_connection()
        try:
            if server.value("SELECT @@GLOBAL.super_read_only"):
                break
        except pymysql.MySQLError:
            pass  # the server was just shutting down
        time.sleep(0.3)
    else:
        raise RefusedError(f"the server did not restart after the copy\n{service.last_messages()}")
    if engine().is_unused(server, settings):
        raise RefusedError(f"the server restarted without the copy\n{service.last_messages()}")
    return server
