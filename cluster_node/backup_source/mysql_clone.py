"""Copy a MySQL server's data with the clone plugin, and write the copy to standard output as a tar archive.

The copy runs in a separate process, which can be killed at any time. The server first writes the copy to a local
directory, so free space is checked before and during the copy (see "Cloning Data Locally" in MySQL's manual).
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
from cluster_node.backup_source.database import DATA_DIR, connect, query_text
from cluster_node.base.errors import RefusedError
from cluster_node.base.mysql import Server

COMMAND = "clone"
# The copy is written here, because the server's AppArmor profile allows writes to this directory.
CLONE_DIR = "/var/lib/mysql-files/cluster-backup"
POSITION_QUERY = "SELECT @@GLOBAL.gtid_executed"
DESCRIPTION_FILE = "copy.json"  # the file that describes the copy: its positions and server version
COPY_TIMEOUT = 6 * 3600.0
RESERVED_BYTES = 512 << 20  # a copy starts only if this much space will remain free
MIN_FREE_BYTES = 128 << 20  # a running copy is aborted if less space than this is free
KEEPALIVE_SECONDS = 30  # filler data is sent this often during the clone, so that the client does not time out
SETTINGS_FILE = "cluster-backup.cnf"
# A server needs these settings to read the copied files, so they are stored with the copy.
NEEDED_SETTINGS = ("innodb_page_size", "innodb_data_file_path", "lower_case_table_names")
SKIPPED_PREFIXES = ("binlog.", "relay", "#innodb_temp", "ibtmp", "cluster-aside", ".cluster-aside")


def copy(folder: str) -> None:
    """Copy the data, then replace this process with tar. The description of the copy is written to `folder`."""
    try:
        check_space(needed_bytes(), shutil.disk_usage(os.path.dirname(CLONE_DIR)).free)
        clone(folder)
    except (RefusedError, pymysql.MySQLError) as error:
        sys.exit(str(error))
    os.execvp("tar", ["tar", "--create", "--file=-", "--sort=name", f"--directory={CLONE_DIR}", "."])


def needed_bytes() -> int:
    """Return the size of the data that will be copied."""
    total = 0
    for folder, folders, names in os.walk(DATA_DIR):
        folders[:] = [name for name in folders if not name.startswith(SKIPPED_PREFIXES)]
        total += sum(
            allocated_bytes(os.path.join(folder, name)) for name in names if not name.startswith(SKIPPED_PREFIXES)
        )
    return total


def allocated_bytes(path: str) -> int:
    """Return the disk space that a file uses, or 0 if the file was deleted."""
    try:
        return os.lstat(path).st_blocks * 512
    except FileNotFoundError:
        return 0


def check_space(size: int, free: int) -> None:
    """Raise RefusedError if there is no room for the copy."""
    if free < size + RESERVED_BYTES:
        raise RefusedError(
            f"there is no room for a copy in {os.path.dirname(CLONE_DIR)}: "
            f"{(size + RESERVED_BYTES) >> 20} MB are needed, {free >> 20} MB are free"
        )


def clone(folder: str) -> None:
    """Make the server clone its data, then write the copy's description to `folder`."""
    with connect(COPY_TIMEOUT) as server, connect(60.0) as observer:
        start, errors = executed_gtids(server), list[str]()
        thread = threading.Thread(target=run_clone, args=(server, errors), daemon=True)
        thread.start()
        wait_for_clone(thread, observer, server.connection.thread_id())
        if errors:
            raise RefusedError(errors[0])
        description = {
            "start": start, "position": executed_gtids(observer),
            "version": query_text(observer, "SELECT VERSION()"),
        }  # fmt: skip
        settings = "".join(f"{name}={query_text(observer, f'SELECT @@{name}')}\n" for name in NEEDED_SETTINGS)
    with open(os.path.join(CLONE_DIR, SETTINGS_FILE), "w", encoding="utf-8") as file:
        file.write(f"[mysqld]\n{settings}")
    with open(os.path.join(folder, DESCRIPTION_FILE), "w", encoding="utf-8") as file:
        json.dump(description, file)


def executed_gtids(server: Server) -> str:
    """Return the server's executed GTID set without whitespace."""
    return "".join(query_text(server, POSITION_QUERY).split())


def run_clone(server: Server, errors: list[str]) -> None:
    """Run CLONE LOCAL. If it fails, append the message to `errors`."""
    try:
        server.execute(f"CLONE LOCAL DATA DIRECTORY = '{CLONE_DIR}'")
    except pymysql.MySQLError as error:
        errors.append(f"the server reports an error: {error}")


def wait_for_clone(thread: threading.Thread, observer: Server, connection_id: int) -> None:
    """Wait for the clone to end, and meanwhile send filler data so that the client does not time out.

    Args:
        thread: The thread that runs the clone.
        observer: A second connection, which is used to abort the clone.
        connection_id: The id of the connection that runs the clone.

    Raises:
        RefusedError: The disk is almost full, or the clone takes too long.
    """
    started = last_sent = time.monotonic()
    while thread.is_alive():
        thread.join(0.2)
        now, free = time.monotonic(), shutil.disk_usage(os.path.dirname(CLONE_DIR)).free
        if free < MIN_FREE_BYTES or now - started > COPY_TIMEOUT:
            kill_connection(observer, connection_id)
            thread.join(60)
            cause = f"only {free >> 20} MB are free" if free < MIN_FREE_BYTES else "that is the time limit"
            raise RefusedError(f"the copy was aborted after {now - started:.0f} s; {cause}")
        if now - last_sent > KEEPALIVE_SECONDS:
            last_sent = now
            sys.stdout.buffer.write(tar_header(SETTINGS_FILE, 0))  # empty; the real file replaces it later
            sys.stdout.buffer.flush()


def kill_connection(server: Server, connection_id: int) -> None:
    """Kill a connection, if it still exists."""
    with suppress(pymysql.MySQLError):
        server.execute(f"KILL {connection_id}")
