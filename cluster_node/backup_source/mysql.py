"""Data copies and GTID positions of a MySQL server. A position is the set of all GTIDs that a server has."""

import json
import os
import shutil
import subprocess
import sys
import time
from typing import IO, Any

from cluster_node.backup_source import mysql_clone
from cluster_node.backup_source.database import connect, text
from cluster_node.backup_source.engine import PIPE, Engine
from cluster_node.base.mysql import Server
from cluster_node.mysql import positions

PURGED = "SELECT @@GLOBAL.gtid_purged"
RUNNING_COPIES = "SELECT id FROM information_schema.processlist WHERE user = 'mysql' AND info LIKE 'CLONE LOCAL%'"
KILL_SECONDS = 30  # how long to wait for the server to abort a running clone


class MySQL(Engine):
    """See the base class."""

    copier = "the copy"
    # Replicas are read-only. A fenced primary is read-only too, so it counts as a replica here. That does no
    # harm, because it has all changes.
    is_primary = "SELECT @@GLOBAL.super_read_only = 0"
    position = history = mysql_clone.POSITION
    semi_sync = "rpl_semi_sync_source"
    session = "SET SESSION time_zone = '+00:00', max_execution_time = 0, lock_wait_timeout = 20"
    hash = "SHA2({}, 256)"  # MD5 is an optional component since MySQL 9.6
    columns = """SELECT column_name, data_type FROM information_schema.columns
    WHERE table_schema = %s AND table_name = %s
    AND COALESCE(generation_expression, '') = '' ORDER BY ordinal_position"""

    def begin_snapshot(self, server: Server) -> str:
        """See the base class. Commits are blocked briefly while the transaction begins."""
        server.execute("FLUSH TABLES WITH READ LOCK")
        try:
            server.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT")
            return compact(text(server, self.position))
        finally:
            server.execute("UNLOCK TABLES")

    def start_copy(self, folder: str, since: int, log: IO[str]) -> subprocess.Popen[bytes]:  # noqa: ARG002
        """See the base class. MySQL has no incremental copies, so `since` is ignored."""
        words = [sys.executable, "-I", sys.argv[0], mysql_clone.COMMAND, folder]
        return subprocess.Popen(words, stdout=subprocess.PIPE, stderr=log, stdin=subprocess.DEVNULL, pipesize=PIPE)

    def remove_leftovers(self) -> None:
        """See the base class. A clone keeps running after its client is killed, so abort it in the server."""
        if not os.path.exists(mysql_clone.FOLDER):
            return
        with connect(KILL_SECONDS) as server:
            deadline = time.monotonic() + KILL_SECONDS
            while (copies := server.rows(RUNNING_COPIES)) and time.monotonic() < deadline:
                for row in copies:
                    mysql_clone.kill(server, *row.values())
                time.sleep(0.2)
        shutil.rmtree(mysql_clone.FOLDER, ignore_errors=True)

    def describe_copy(self, folder: str) -> dict[str, Any]:
        """See the base class. `start` is the position before the copy, `position` the one after it."""
        with open(os.path.join(folder, mysql_clone.DESCRIPTION), encoding="utf-8") as file:
            return {"from_lsn": 0, "to_lsn": 0, **json.load(file)}

    def has_changes_after(self, server: Server, position: str) -> bool:
        """See the base class."""
        return not positions.reaches(position, text(server, self.position))

    def log_start(self, server: Server, name: str) -> str:
        """See the base class.

        A binary log begins with the GTIDs of all earlier logs. GTIDs that were never in a log, as after a copy,
        count as purged (MySQL's manual, "gtid_purged").
        """
        rows = server.rows(f"SHOW BINLOG EVENTS IN '{name}' LIMIT 5")
        before = next((row["Info"] for row in rows if row["Event_type"] == "Previous_gtids"), "")
        return positions.merged(before, text(server, PURGED))

    def has_next_change(self, server: Server, name: str, start: str, position: str) -> bool:  # noqa: ARG002
        """See the base class."""
        return positions.reaches(position, start)


def compact(gtids: str) -> str:
    """Return a GTID set without the line breaks and spaces that the server adds."""
    return "".join(gtids.split())
