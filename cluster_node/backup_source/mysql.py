"""Copy the data of a MySQL server, and read its GTID positions. A position is a server's executed GTID set."""

import json
import os
import shutil
import subprocess
import sys
import time
from typing import IO, Any

from cluster_node.backup_source import mysql_clone
from cluster_node.backup_source.database import connect, query_text
from cluster_node.backup_source.engine import PIPE_SIZE, Engine
from cluster_node.base.mysql import Server
from cluster_node.mysql import positions

PURGED_QUERY = "SELECT @@GLOBAL.gtid_purged"
RUNNING_CLONES_QUERY = (
    "SELECT id FROM information_schema.processlist WHERE user = 'mysql' AND info LIKE 'CLONE LOCAL%'"
)
KILL_TIMEOUT = 30  # how long to wait for the server to abort a running clone


class MySQL(Engine):
    """The backup source for MySQL. It makes copies with the clone plugin."""

    copy_program = "the copy"
    # Replicas are read-only. A primary that is fenced (blocked from writing) is read-only too, so it counts as a
    # replica here. This is harmless, because a fenced primary has all changes.
    is_primary_query = "SELECT @@GLOBAL.super_read_only = 0"
    position_query = history_query = mysql_clone.POSITION_QUERY
    semi_sync_prefix = "rpl_semi_sync_source"
    session_sql = "SET SESSION time_zone = '+00:00', max_execution_time = 0, lock_wait_timeout = 20"
    hash_expression = "SHA2({}, 256)"  # MD5 is an optional component since MySQL 9.6
    columns_query = """SELECT column_name, data_type FROM information_schema.columns
    WHERE table_schema = %s AND table_name = %s
    AND COALESCE(generation_expression, '') = '' ORDER BY ordinal_position"""

    def begin_snapshot(self, server: Server) -> str:
        """See the base class. Commits are blocked briefly while the transaction begins."""
        server.execute("FLUSH TABLES WITH READ LOCK")
        try:
            server.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT")
            return strip_whitespace(query_text(server, self.position_query))
        finally:
            server.execute("UNLOCK TABLES")

    def start_copy(self, folder: str, since: int, log: IO[str]) -> subprocess.Popen[bytes]:  # noqa: ARG002
        """See the base class. MySQL has no incremental copies, so `since` is ignored."""
        args = [sys.executable, "-I", sys.argv[0], mysql_clone.COMMAND, folder]
        return subprocess.Popen(
            args, stdout=subprocess.PIPE, stderr=log, stdin=subprocess.DEVNULL, pipesize=PIPE_SIZE
        )

    def remove_leftovers(self) -> None:
        """See the base class. Also abort any running CLONE statement, which continues if its client is killed."""
        if not os.path.exists(mysql_clone.CLONE_DIR):
            return
        with connect(KILL_TIMEOUT) as server:
            deadline = time.monotonic() + KILL_TIMEOUT
            while (copies := server.rows(RUNNING_CLONES_QUERY)) and time.monotonic() < deadline:
                for row in copies:
                    mysql_clone.kill_connection(server, *row.values())
                time.sleep(0.2)
        shutil.rmtree(mysql_clone.CLONE_DIR, ignore_errors=True)

    def describe_copy(self, folder: str) -> dict[str, Any]:
        """See the base class. The keys `start` and `position` hold the positions before and after the copy."""
        with open(os.path.join(folder, mysql_clone.DESCRIPTION_FILE), encoding="utf-8") as file:
            return {"from_lsn": 0, "to_lsn": 0, **json.load(file)}

    def has_changes_after(self, server: Server, position: str) -> bool:
        """See the base class."""
        return not positions.reaches(position, query_text(server, self.position_query))

    def log_start(self, server: Server, name: str) -> str:
        """See the base class.

        A binary log begins with a list of the GTIDs in all earlier logs. That list lacks GTIDs that were never in
        a log, such as those that came with a copy of the data. Such GTIDs count as purged, so the purged GTIDs are
        added to the result (see "gtid_purged" in MySQL's manual).
        """
        rows = server.rows(f"SHOW BINLOG EVENTS IN '{name}' LIMIT 5")
        previous_gtids = next((row["Info"] for row in rows if row["Event_type"] == "Previous_gtids"), "")
        return positions.merge(previous_gtids, query_text(server, PURGED_QUERY))

    def has_next_change(self, server: Server, name: str, start: str, position: str) -> bool:  # noqa: ARG002
        """See the base class."""
        return positions.reaches(position, start)


def strip_whitespace(gtids: str) -> str:
    """Return a GTID set without the line breaks and spaces that the server adds."""
    return "".join(gtids.split())
