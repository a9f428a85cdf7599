"""Read and set Galera's sequence numbers in binary logs and in restored files.

Every change in a Galera group has a sequence number (seqno). In binary logs, the seqno is the Xid of a
transaction. DDL statements have no Xid, so the logs do not show their seqno. InnoDB stores the seqno of the last
commit, and a joining node asks its group for the changes after that seqno. Replaying binary logs does not update
the stored seqno, so this module has to set it. To do so, the module commits an XA transaction whose id has
Galera's format (wsrep_xid_init in MariaDB's sql/wsrep_xid.cc).
"""

import re
import struct
import subprocess
import uuid
from collections.abc import Iterable, Sequence

from cluster_node.backup.mariadb import MariaDB
from cluster_node.backup.restore_steps import printed_lines
from cluster_node.backup.statements import EVENT
from cluster_node.backup.temporary_server import TemporaryServer
from cluster_node.base.errors import RefusedError
from cluster_node.mariadb.gtid import parse_one

POSITION = re.compile(r"Recovered position:\s*([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}):(-?\d+)")
NO_GROUP = uuid.UUID(int=0)
GTID, XID = re.compile(r"GTID (\d+-\d+-\d+)"), re.compile(r"Xid = (\d+)\s*$")
# With these options, the server prints its position and exits, without loading Galera or contacting other nodes.
# The options do not ask the server to roll back prepared transactions. If they did, the server would exit without
# printing its position.
RECOVER_OPTIONS = (
    "--wsrep-on=ON", "--wsrep-recover", "--wsrep-provider=/nowhere", "--wsrep-cluster-address=gcomm://",
    "--binlog-format=ROW", "--disable-log-error", "--tc-heuristic-recover=OFF",
)  # fmt: skip
SET_POSITION_SQL = """CREATE OR REPLACE TABLE mysql.cluster_seat (id INT PRIMARY KEY) ENGINE=InnoDB;
XA START {0};
INSERT INTO mysql.cluster_seat VALUES (1);
XA END {0};
XA PREPARE {0};
XA COMMIT {0};
DROP TABLE mysql.cluster_seat;
"""
# A server refuses to join a new group while these tables list the members of another group ("bogus GTID" in
# wsrep-lib, server_state::sst_received).
DELETE_MEMBERS_SQL = "DELETE FROM mysql.wsrep_cluster_members; DELETE FROM mysql.wsrep_cluster;"


def find_last_seqno(lines: Iterable[str], domain: int) -> tuple[str, int] | None:
    """Search printed binary logs for a domain's last transaction that has a seqno. Return its GTID and seqno."""
    last, gtid = None, ""
    for event in filter(None, map(EVENT.match, lines)):  # the other lines hold statements, with any text
        if match := GTID.match(event[3]):
            gtid = match[1]
        elif gtid.startswith(f"{domain}-") and (xid := XID.match(event[3])):
            last = gtid, int(xid[1])
    return last


def find_last_seqno_in_logs(paths: Sequence[str], domain: int) -> tuple[str, int] | None:
    """Search these binary logs for a domain's last transaction that has a seqno. Return its GTID and seqno."""
    return find_last_seqno(printed_lines(MariaDB.binlog_command, paths, ", ".join(paths)), domain)


def read_position(data_dir: str) -> tuple[str, int]:
    """Return the group UUID and the seqno in a stopped server's files. Raises RefusedError if there are none."""
    command = [*MariaDB().server_command(data_dir, f"{data_dir}.sock"), *RECOVER_OPTIONS]
    result = subprocess.run(command, capture_output=True, text=True, errors="replace", check=False)
    match = POSITION.search(result.stderr)
    if match is None or uuid.UUID(match[1]) == NO_GROUP:
        messages = " / ".join(result.stderr.strip().splitlines()[-2:])[-300:]
        raise RefusedError(f"the restored files have no position in a Galera group: {messages}")
    return match[1], int(match[2])


def format_xid(group: str, seqno: int, gtid: str) -> str:
    """Return a transaction id in Galera's format, as a literal for XA statements."""
    domain, server, sequence = parse_one(gtid)
    packed = b"WSREPXif" + uuid.UUID(group).bytes + struct.pack("<q", seqno)
    return f"X'{(packed + struct.pack('=IIQ', domain, server, sequence)).hex()}','',1"


def set_position(server: TemporaryServer, group: str, seqno: int, gtid: str) -> None:
    """Store a Galera position in a server's data files."""
    server.query(SET_POSITION_SQL.format(format_xid(group, seqno, gtid)))


def set_new_group(server: TemporaryServer, group: str, seqno: int, gtid: str) -> None:
    """Store the first position of a new group in a server's data files."""
    server.query(DELETE_MEMBERS_SQL)
    set_position(server, group, seqno, gtid)
