"""Copy all data of a MySQL server with its clone plugin, and write it to standard output as a tar.

The copy runs in a separate process, which can be killed at any time. The server first writes the copy to a local
directory, so free space is checked before and during the copy (MySQL's manual, "Cloning Data Locally").
"""

import json
import os
import shutil
import sys
import threading
import time
from contextlib import suppress

import pymysql

from cluster_node.backup_source.binlogs import tar_header
from cluster_node.backup_source.database import DATA, connect, text
from cluster_node.base.errors import RefusedError
from cluster_node.base.mysql import Server

COMMAND = "clone"
# The server's AppArmor profile lets it write here.
FOLDER = "/var/lib/mysql-files/cluster-backup"
POSITION = "SELECT @@GLOBAL.gtid_executed"
DESCRIPTION = "copy.json"  # the file that describes the copy: its positions and server version
COPY_SECONDS = 6 * 3600.0
RESERVED_BYTES = 512 << 20  # a copy starts only if this much space will remain free
MIN_FREE_BYTES = 128 << 20  # a running copy is aborted below this much free space
KEEPALIVE_SECONDS = 30  # interval of filler data, which keeps the client from timing out during the clone
SERVER_SETTINGS = "cluster-backup.cnf"
# Settings that a server needs to read the files.
NEEDED_SETTINGS = ("innodb_page_size", "innodb_data_file_path", "lower_case_table_names")
NOT_COPIED = ("binlog.", "relay", "#innodb_temp", "ibtmp", "cluster-aside", ".cluster-aside")


def copy(folder: str) -> None:
    """Copy the data, then replace this process with tar. The description of the copy is written to `folder`."""
    try:
        check_space(needed_bytes(), shutil.disk_usage(os.path.dirname(FOLDER)).free)
        clone(folder)
    except (RefusedError, pymysql.MySQLError) as error:
        sys.exit(str(error))
    os.execvp("tar", ["tar", "--create", "--file=-", "--sort=name", f"--directory={FOLDER}", "."])


def needed_bytes() -> int:
    """Return the size of the data that is copied."""
    count = 0
    for folder, folders, names in os.walk(DATA):
        folders[:] = [name for name in folders if not name.startswith(NOT_COPIED)]
        count += sum(
            allocated_bytes(os.path.join(folder, name)) for name in names if not name.startswith(NOT_COPIED)
        )
    return count


def allocated_bytes(path: str) -> int:
    """Return the disk space of a file; 0 if it was deleted."""
    try:
        return os.lstat(path).st_blocks * 512
    except FileNotFoundError:
        return 0


def check_space(count: int, free: int) -> None:
    """Raise RefusedError if there is no room for the copy."""
    if free < count + RESERVED_BYTES:
        raise RefusedError(
            f"there is no room for a copy in {os.path.dirname(FOLDER)}: "
            f"{(count + RESERVED_BYTES) >> 20} MB are needed, {free >> 20} MB are free"
        )


def clone(folder: str) -> None:
    """Ask the server to make the copy, then write the copy's description to `folder`."""
    with connect(COPY_SECONDS) as server, connect(60.0) as observer:
        start, errors = position(server), list[str]()
        work = threading.Thread(target=run_clone, args=(server, errors), daemon=True)
        work.start()
        wait(work, observer, server.connection.thread_id())
        if errors:
            raise RefusedError(errors[0])
        description = {
            "start": start, "position": position(observer), "version": text(observer, "SELECT VERSION()"),
        }  # fmt: skip
        settings = "".join(f"{name}={text(observer, f'SELECT @@{name}')}\n" for name in NEEDED_SETTINGS)
    with open(os.path.join(FOLDER, SERVER_SETTINGS), "w", encoding="utf-8") as file:
        file.write(f"[mysqld]\n{settings}")
    with open(os.path.join(folder, DESCRIPTION), "w", encoding="utf-8") as file:
        json.dump(description, file)


def position(server: Server) -> str:
    """Return the GTIDs of the server without spaces."""
    return "".join(text(server, POSITION).split())


def run_clone(server: Server, errors: list[str]) -> None:
    """Run CLONE LOCAL. If it fails, append the message to `errors`."""
    try:
        server.execute(f"CLONE LOCAL DATA DIRECTORY = '{FOLDER}'")
    except pymysql.MySQLError as error:
        errors.append(f"the server reports an error: {error}")


def wait(work: threading.Thread, observer: Server, connection: int) -> None:
    """Wait for the clone to end, and meanwhile send filler data so that the client does not time out.

    Args:
        work: The thread that runs the clone.
        observer: A second connection, which is used to abort the clone.
        connection: The id of the connection that runs the clone.

    Raises:
        RefusedError: The disk is almost full, or the clone takes too long.
    """
    began = last_sent = time.monotonic()
    while work.is_alive():
        work.join(0.2)
        now, free = time.monotonic(), shutil.disk_usage(os.path.dirname(FOLDER)).free
        if free < MIN_FREE_BYTES or now - began > COPY_SECONDS:
            kill(observer, connection)
            work.join(60)
            raise RefusedError(f"the copy was ended after {now - began:.0f} s: {free >> 20} MB are free")
        if now - last_sent > KEEPALIVE_SECONDS:
            last_sent = now
            sys.stdout.buffer.write(tar_header(SERVER_SETTINGS, 0))  # an empty file, which the real one replaces
            sys.stdout.buffer.flush()


def kill(server: Server, connection: int) -> None:
    """End a connection, if it still exists."""
    with suppress(pymysql.MySQLError):
        server.execute(f"KILL {connection}")
