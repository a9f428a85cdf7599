"""Data copies and GTID positions of a MariaDB server.

A position has one GTID for each replication domain. Only the domains that the client names are compared, because
the other domains hold transactions that are local to single nodes.
"""

import os
import re
import subprocess
from typing import IO, Any

from cluster_node.backup_source.database import connect, text
from cluster_node.backup_source.engine import PIPE, Engine
from cluster_node.base.mysql import SOCKET, Server
from cluster_node.mariadb import gtid

BACKUP = [
    "mariabackup", "--backup", "--skip-ssl", "--user=mysql", f"--socket={SOCKET}", "--stream=xbstream",
    "--parallel=1",
]  # fmt: skip
# Whether the database has two sites. If it does, the position in the binary log can be too old: after a node of
# the replicating site gets a full copy of the data, its binary log begins with the last write of its own site,
# although the data is newer.
HAS_TWO_SITES = """SELECT COUNT(*) FROM information_schema.tables
    WHERE table_schema = 'mysql' AND table_name = 'cluster_site'"""
LAST_OF_GALERA = "SELECT WSREP_LAST_SEEN_GTID()"
FIRST_EVENTS = 500  # events to search for the first replicated change of a binary log


class MariaDB(Engine):
    """See the base class."""

    copier = "mariabackup"
    is_primary = "SELECT @@rpl_semi_sync_master_enabled"
    position, history = "SELECT @@gtid_binlog_pos", "SELECT @@gtid_binlog_state"
    semi_sync = "rpl_semi_sync_master"
    session = "SET SESSION time_zone = '+00:00', group_concat_max_len = 1048576, max_statement_time = 0"
    hash = "MD5({})"
    columns = """SELECT column_name, data_type FROM information_schema.columns
    WHERE table_schema = %s AND table_name = %s
    AND COALESCE(is_generated, '') <> 'ALWAYS' ORDER BY ordinal_position"""

    def begin_snapshot(self, server: Server) -> str:
        """See the base class."""
        server.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT")
        rows = (row.values() for row in server.rows("SHOW STATUS LIKE 'binlog_snapshot_%'"))
        status = {str(name).lower(): value for name, value in rows}
        file, offset = status["binlog_snapshot_file"], status["binlog_snapshot_position"]
        return text(server, "SELECT BINLOG_GTID_POS(%s, %s)", file, int(offset))

    def start_copy(self, folder: str, since: int, log: IO[str]) -> subprocess.Popen[bytes]:
        """See the base class."""
        words = [*BACKUP, f"--target-dir={folder}", f"--tmpdir={folder}", f"--extra-lsndir={folder}"]
        words += [f"--incremental-lsn={since}"] if since else []
        return subprocess.Popen(words, stdout=subprocess.PIPE, stderr=log, stdin=subprocess.DEVNULL, pipesize=PIPE)

    def remove_leftovers(self) -> None:
        """Do nothing: mariabackup writes to the directory of the copy only."""

    def describe_copy(self, folder: str) -> dict[str, Any]:
        """See the base class. mariabackup writes the values to files (its documentation, "Files Created").

        The GTID in these files is not used. It is @@gtid_current_pos, which on a Galera node or a former primary
        lacks transactions that another server wrote. Instead, the server is asked for the GTID position at the
        binary log offset that the files name.
        """
        points = dict(re.findall(r"^(\w+) = (\S+)$", information(folder, "checkpoints"), re.MULTILINE))
        place = re.search(
            r"^binlog_pos = filename '([^']+)', position '(\d+)'", information(folder, "info"), re.MULTILINE
        )
        with connect(60.0) as server:
            version = text(server, "SELECT VERSION()")
            position = text(server, "SELECT BINLOG_GTID_POS(%s, %s)", place[1], int(place[2])) if place else ""
        return {
            "from_lsn": int(points["from_lsn"]),
            "to_lsn": int(points["to_lsn"]),
            "position": position,
            "version": version,
        }

    def has_changes_after(self, server: Server, position: str) -> bool:
        """See the base class."""
        return not gtid.reaches(position, in_domains_of(position, text(server, self.position)))

    def knows_position(self, server: Server) -> bool:
        """See the base class, and HAS_TWO_SITES."""
        if not server.value(HAS_TWO_SITES):
            return True
        domain = int(server.value("SELECT @@wsrep_gtid_domain_id"))
        applied = gtid.in_domain(text(server, "SELECT @@gtid_slave_pos"), domain)
        logged = in_domains_of(applied, text(server, self.position))
        return gtid.contains(text(server, self.history), applied) or gtid.distance(logged, applied) > 0

    def uses_wrong_domain(self, server: Server) -> bool:
        """See the base class, and galera/numbering.py."""
        return bool(server.value("SELECT @@wsrep_on")) and text(server, LAST_OF_GALERA).startswith("0-")

    def log_start(self, server: Server, name: str) -> str:
        """See the base class."""
        return text(server, "SELECT BINLOG_GTID_POS(%s, 4)", name)

    def has_next_change(self, server: Server, name: str, start: str, position: str) -> bool:
        """See the base class. A cloned node's first log has no start position, so its first change is used."""
        if server.value(HAS_TWO_SITES) and not gtid.has_all_after(
            "", oldest_transaction(server, position), position
        ):
            return False
        if begins := in_domains_of(position, start):
            return gtid.has_all_after(begins, "", position)
        first = first_transaction(server, name, position)
        return bool(first) and gtid.has_all_after("", first, position)


def information(folder: str, name: str) -> str:
    """Return the text of a metadata file of mariabackup. The prefix of these files changed in MariaDB 11.4."""
    paths = [os.path.join(folder, prefix + name) for prefix in ("mariadb_backup_", "xtrabackup_")]
    with open(next(filter(os.path.exists, paths), paths[0]), encoding="utf-8") as file:
        return file.read()


def in_domains_of(position: str, other: str) -> str:
    """Return the GTIDs of `other` whose domains also occur in `position`."""
    domains = gtid.last_sequences(position)
    return ",".join(str(each) for each in gtid.parse(other) if each.domain in domains)


def first_transaction(server: Server, name: str, position: str) -> str:
    """Search one binary log for the first GTID whose domain occurs in `position`. Return "" if there is none."""
    events = server.rows(f"SHOW BINLOG EVENTS IN '{name}' LIMIT {FIRST_EVENTS}")
    gtids = (re.search(r"GTID (\d+-\d+-\d+)", row["Info"]) for row in events if row["Event_type"] == "Gtid")
    return next(filter(None, (in_domains_of(position, each[1]) for each in gtids if each)), "")


def oldest_transaction(server: Server, position: str) -> str:
    """Search all binary logs for the first GTID whose domain occurs in `position`. Return "" if there is none."""
    names = (row["Log_name"] for row in server.rows("SHOW BINARY LOGS"))
    return next(filter(None, (first_transaction(server, name, position) for name in names)), "")
