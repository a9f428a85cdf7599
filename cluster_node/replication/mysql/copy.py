"""Copy all data with MySQL's clone plugin, over TLS.

The receiving node starts an empty server, which clones the data and restarts with it (MySQL's manual, "Cloning
Remote Data"). The previous data is moved away first, so this also works if the data directory is a mount point.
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
from cluster_node.replication.copy_progress import report
from cluster_node.replication.engines import engine
from cluster_node.replication.follow import follow
from cluster_node.replication.settings import Settings, read_settings

OTHER_SECONDS = 120  # how long to wait for the other node to be ready
COPY_SECONDS = 86400
# Errors that are worth a retry. They occur when the donor's server restarts. The donor restarts if its commits
# were waiting for replicas. A clone that began before that restart cannot be continued.
TEMPORARY = ("Connect failed", "could not find existing clone")
CONNECTION_LOST = (2006, 2013)  # expected, because the server restarts after the clone
PROGRESS = (
    "SELECT CAST(SUM(estimate) AS SIGNED) AS expected, CAST(SUM(data) AS SIGNED) AS received"
    " FROM performance_schema.clone_progress"
)


def wait_until_sent() -> None:
    """Wait until the receiver has finished cloning, or has not connected in time. The receiver reports errors."""
    deadline, connected = time.monotonic() + OTHER_SECONDS, False
    server = service.connect()
    while connected or time.monotonic() <= deadline:
        active = any(row["Command"].lower() == "clone" for row in server.rows("SHOW PROCESSLIST"))
        if connected and not active:
            return
        connected = connected or active
        time.sleep(0.05)


def receive(donor: str, source: str) -> dict[str, Any]:
    """Replace the data of this node with a copy from the donor, and replicate from the source."""
    began, settings = time.monotonic(), read_settings()
    aside = start_empty_server()
    Path(paths.incomplete_copy_file()).write_text("{}\n", encoding="utf-8")
    clone(settings, donor)
    count = old_data.size(paths.DATA)
    report(count, count, "starting")
    server = wait_for_restart(settings)
    server.execute(engine().stop)
    server.execute(engine().forget_source)  # the clone contains the donor's replication settings
    follow(source)
    report(count, count, "done")
    seconds = round(time.monotonic() - began, 1)
    return {"bytes": count, "seconds": seconds, "aside": aside, "position": engine().position(server)}


def start_empty_server() -> str:
    """Start an empty server. Return the directory with the previous data, "" if there was none."""
    disposable = old_data.is_disposable()
    if disposable and not paths.is_empty() and not os.path.exists(paths.incomplete_copy_file()):
        service.start()
        return ""
    service.kill()
    aside = "" if disposable else keep_data()
    if not os.path.isdir(paths.DATA):
        os.mkdir(paths.DATA, mode=0o750)
        shutil.chown(paths.DATA, "mysql", "mysql")
    for path in content():
        shutil.rmtree(path) if os.path.isdir(path) and not os.path.islink(path) else os.unlink(path)
    engine().initialize()
    service.start()
    return aside


def keep_data() -> str:
    """Move the data to a new directory next to the data directory, and return the new directory.

    If the data directory is a mount point, the data is copied instead.
    """
    aside = old_data.new_folder()
    if not is_mount_point(paths.DATA):
        os.rename(paths.DATA, aside)
        os.mkdir(paths.DATA)
        shutil.copystat(aside, paths.DATA)
        shutil.chown(paths.DATA, "mysql", "mysql")
        return aside
    needed, free = old_data.size(paths.DATA), shutil.disk_usage(os.path.dirname(aside)).free
    if free < needed + old_data.RESERVE:
        service.start()
        raise RefusedError(
            f"there is no room next to {paths.DATA} to keep the previous data: {needed >> 20} MB are needed, "
            f"{free >> 20} MB are free"
        )
    os.mkdir(aside)
    shutil.copystat(paths.DATA, aside)
    shutil.chown(aside, "mysql", "mysql")
    run("cp", "-a", f"--target-directory={aside}", *content())
    return aside


def content() -> list[str]:
    """Return the files and directories in the data directory, without the data that a restore replaced."""
    return sorted({os.path.join(paths.DATA, name) for name in os.listdir(paths.DATA)} - {paths.aside_by_restore()})


def clone(settings: Settings, donor: str) -> None:
    """Make the server clone the donor. Raises RefusedError if that fails."""
    server, address = service.connect(COPY_SECONDS), settings.address(donor)
    server.execute("SET GLOBAL clone_valid_donor_list = %s", f"{address}:{settings.port}")
    server.execute("SET GLOBAL super_read_only = OFF")  # read_only stays ON
    sql = f"CLONE INSTANCE FROM %s@%s:{settings.port} IDENTIFIED BY %s REQUIRE SSL"
    deadline = time.monotonic() + OTHER_SECONDS
    while errors := try_clone(server, sql, settings.user, address, settings.passwords[0]):
        if not any(text in errors[0] for text in TEMPORARY) or time.monotonic() > deadline:
            raise RefusedError(f"the copy from {donor} failed: {errors[0]}")
        time.sleep(1)


def try_clone(server: Server, sql: str, *values: str) -> list[str]:
    """Run one attempt to clone, and record its progress. Return the errors."""
    errors: list[str] = []
    work = threading.Thread(target=execute_clone, args=(server, errors, sql, *values))
    work.start()
    number = server.connection.thread_id()
    while work.is_alive():
        work.join(0.5)
        watch(number, errors)
    return errors


def execute_clone(server: Server, errors: list[str], sql: str, *values: str) -> None:
    """Execute the statement, and add its error to the list. The connection ends when the copy is complete."""
    try:
        server.execute(sql, *values)
    except pymysql.MySQLError as error:
        if error.args[0] not in CONNECTION_LOST:
            errors.append(error.args[-1])


def watch(connection: int, errors: list[str]) -> None:
    """Record the progress, and stop the copy if the disk is too small.

    If performance_schema is off, the size of the data directory is recorded as the progress.
    """
    try:
        server = service.connect(5)
        row = server.rows(PROGRESS)[0]
        expected, received = row["expected"] or 0, row["received"] or 0
        free = shutil.disk_usage(paths.DATA).free
        if expected - received > free and not errors:
            errors.append(f"there is no room: {expected - received >> 20} MB are needed, {free >> 20} MB are free")
            server.execute(f"KILL {connection}")
    except pymysql.MySQLError:
        return  # the server is restarting
    count = received or old_data.size(paths.DATA)
    report(count, max(expected, count), "copying")


def wait_for_restart(settings: Settings) -> Server:
    """Return a connection after the server restarted with the copy. Its configuration makes it read-only."""
    deadline = time.monotonic() + service.START_SECONDS
    while time.monotonic() < deadline:
        server = service.wait_until_answers()
        try:
            if server.value("SELECT @@GLOBAL.super_read_only"):
                break
        except pymysql.MySQLError:
            pass  # the server was just shutting down
        time.sleep(0.3)
    if engine().never_used(server, settings):
        raise RefusedError(f"its server restarted without the copy\n{service.last_messages()}")
    return server
