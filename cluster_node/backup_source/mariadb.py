"""Copy the data of a MariaDB server, and read its GTID positions.

A position has one GTID for each replication domain. When a backup node sends a position, this module compares only
the domains that occur in that position. The other domains hold transactions that are local to single nodes.
"""

import os
import re
import subprocess
from typing import IO, Any

from cluster_node.backup_source.database import connect, query_text
from cluster_node.backup_source.engine import PIPE_SIZE, Engine
from cluster_node.base.mysql import SOCKET, Server
from cluster_node.mariadb import gtid

BACKUP_COMMAND = [
    "mariabackup", "--backup", "--skip-ssl", "--user=mysql", f"--socket={SOCKET}", "--stream=xbstream",
    "--parallel=1",
]  # fmt: skip
# This query checks whether the database has two sites. With two sites, the position in a node's binary log can be
# older than the node's data. This happens at the site that replicates from the other site, after a node there has
# received a full copy of the data. The node's binary log then begins with the last write that was made at the
# node's own site, although the node also has newer writes from the other site.
TWO_SITES_QUERY = """SELECT COUNT(*) FROM information_schema.tables
    WHERE table_schema = 'mysql' AND table_name = 'cluster_site'"""
LAST_GALERA_GTID_QUERY = "SELECT WSREP_LAST_SEEN_GTID()"
MAX_SEARCHED_EVENTS = 500  # how many events of a binary log are searched for its first replicated change


class MariaDB(Engine):
    """The backup source for MariaDB. It makes copies with mariabackup."""

    copy_program = "mariabackup"
    is_primary_query = "SELECT @@rpl_semi_sync_master_enabled"
    position_query, history_query = "SELECT @@gtid_binlog_pos", "SELECT @@gtid_binlog_state"
    semi_sync_prefix = "rpl_semi_sync_master"
    session_sql = "SET SESSION time_zone = '+00:00', group_concat_max_len = 1048576, max_statement_time = 0"
    hash_expression = "MD5({})"
    columns_query = """SELECT column_name, data_type FROM information_schema.columns
    WHERE table_schema = %s AND table_name = %s
    AND COALESCE(is_generated, '') <> 'ALWAYS' ORDER BY ordinal_position"""

    def begin_snapshot(self, server: Server) -> str:
        """See the base class."""
        server.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT")
        rows = (row.values() for row in server.rows("SHOW STATUS LIKE 'binlog_snapshot_%'"))
        status = {str(name).lower(): value for name, value in rows}
        file, offset = status["binlog_snapshot_file"], status["binlog_snapshot_position"]
        return query_text(server, "SELECT BINLOG_GTID_POS(%s, %s)", file, int(offset))

    def start_copy(self, folder: str, since: int, log: IO[str]) -> subprocess.Popen[bytes]:
        """See the base class."""
        args = [*BACKUP_COMMAND, f"--target-dir={folder}", f"--tmpdir={folder}", f"--extra-lsndir={folder}"]
        args += [f"--incremental-lsn={since}"] if since else []
        return subprocess.Popen(
            args, stdout=subprocess.PIPE, stderr=log, stdin=subprocess.DEVNULL, pipesize=PIPE_SIZE
        )

    def remove_leftovers(self) -> None:
        """Do nothing, because mariabackup writes only to the copy's directory."""

    def describe_copy(self, folder: str) -> dict[str, Any]:
        """See the base class. mariabackup writes the values to files (see "Files Created" in its documentation).

        To get the position, this method reads the binary log offset from those files, and asks the server for the
        GTID position at that offset. The files contain a GTID too, but it can be wrong. It is the value of
        @@gtid_current_pos, which on a Galera node or a former primary lacks the transactions of other servers.
        """
        checkpoints = dict(re.findall(r"^(\w+) = (\S+)$", read_metadata(folder, "checkpoints"), re.MULTILINE))
        binlog_match = re.search(
            r"^binlog_pos = filename '([^']+)', position '(\d+)'", read_metadata(folder, "info"), re.MULTILINE
        )
        with connect(60.0) as server:
            version = query_text(server, "SELECT VERSION()")
            position = (
                query_text(server, "SELECT BINLOG_GTID_POS(%s, %s)", binlog_match[1], int(binlog_match[2]))
                if binlog_match
                else ""
            )
        return {
            "from_lsn": int(checkpoints["from_lsn"]),
            "to_lsn": int(checkpoints["to_lsn"]),
            "position": position,
            "version": version,
        }

    def has_changes_after(self, server: Server, position: str) -> bool:
        """See the base class."""
        return not gtid.reaches(position, filter_by_domains(position, query_text(server, self.position_query)))

    def knows_position(self, server: Server) -> bool:
        """See the base class, and the comment on TWO_SITES_QUERY."""
        if not server.value(TWO_SITES_QUERY):
            return True
        domain = int(server.value("SELECT @@wsrep_gtid_domain_id"))
        applied = gtid.in_domain(query_text(server, "SELECT @@gtid_slave_pos"), domain)
        logged = filter_by_domains(applied, query_text(server, self.position_query))
        return gtid.contains(query_text(server, self.history_query), applied) or gtid.distance(logged, applied) > 0

    def backs_up_all_engines(self, server: Server) -> bool:
        """See the base class. With Galera, the rows of such a table are only on the node that wrote them."""
        return not server.value("SELECT @@GLOBAL.wsrep_on")

    def uses_wrong_domain(self, server: Server) -> bool:
        """See the base class, and galera/numbering.py."""
        return bool(server.value("SELECT @@wsrep_on")) and query_text(server, LAST_GALERA_GTID_QUERY).startswith(
            "0-"
        )

    def log_start(self, server: Server, name: str) -> str:
        """See the base class."""
        return query_text(server, "SELECT BINLOG_GTID_POS(%s, 4)", name)

    def has_next_change(self, server: Server, name: str, start: str, position: str) -> bool:
        """See the base class. If a log has no start position, as after cloning, use the log's first change."""
        if server.value(TWO_SITES_QUERY) and not gtid.has_all_after(
            "", oldest_transaction(server, position), position
        ):
            return False
        if start_in_domains := filter_by_domains(position, start):
            return gtid.has_all_after(start_in_domains, "", position)
        first = first_transaction(server, name, position)
        return bool(first) and gtid.has_all_after("", first, position)


def read_metadata(folder: str, name: str) -> str:
    """Return the text of a mariabackup metadata file. The file names' prefix changed in MariaDB 11.4."""
    paths = [os.path.join(folder, prefix + name) for prefix in ("mariadb_backup_", "xtrabackup_")]
    with open(next(filter(os.path.exists, paths), paths[0]), encoding="utf-8", errors="replace") as file:
        return file.read()


def filter_by_domains(position: str, other: str) -> str:
    """Return the GTIDs of `other` whose domains also occur in `position`."""
    domains = gtid.last_sequences(position)
    return ",".join(str(entry) for entry in gtid.parse(other) if entry.domain in domains)


def first_transaction(server: Server, name: str, position: str) -> str:
    """Search one binary log for the first GTID whose domain occurs in `position`. Return "" if there is none."""
    events = server.rows(f"SHOW BINLOG EVENTS IN '{name}' LIMIT {MAX_SEARCHED_EVENTS}")
    matches = (re.search(r"GTID (\d+-\d+-\d+)", row["Info"]) for row in events if row["Event_type"] == "Gtid")
    return next(filter(None, (filter_by_domains(position, match[1]) for match in matches if match)), "")


def oldest_transaction(server: Server, position: str) -> str:
    """Search all binary logs for the first GTID whose domain occurs in `position`. Return "" if there is none."""
    names = (row["Log_name"] for row in server.rows("SHOW BINARY LOGS"))
    return next(filter(None, (first_transaction(server, name, position) for name in names)), "")
