"""Make a Galera node assign the same GTIDs as the rest of its group.

MariaDB sets the GTID domain only on the node that starts a group, and on nodes that receive data from another
node. If a group forms again by itself after all its nodes crashed, the nodes use domain 0. They can also use
different server ids and sequence numbers for the same write. Backups and standby replicas read only the writes in
the group's configured domain, so they would miss all later writes.

To correct this, each node sets the domain and a common server id, and then writes one transaction with a much
higher sequence number. This transaction is called a "jump". Nodes with that domain and id continue counting from
the jump, so all nodes agree after the last jump. A backup node treats a jump as a gap, and makes a full backup.

The GTIDs can also diverge when a node is told to start a new group. That node has the right domain, but it uses
its own server id, and it can resume counting from an outdated sequence number. The nodes that join it continue
after the last GTID in their data. To make all nodes agree, this program makes the starting node do the same.

Usage: galera-numbering DOMAIN [--wait]            if this node uses domain 0, switch it to DOMAIN; with --wait,
                                                   first wait until the node has joined its group
       galera-numbering DOMAIN --first [--gap]     correct the node that has just started the group; add --gap if
                                                   the node might lack some writes
"""

import re
import sys
import time

from cluster_node.base.commands import command_output, run
from cluster_node.base.errors import RefusedError
from cluster_node.galera.state import CLIENT, NO_GROUP
from cluster_node.mariadb import gtid

READY_QUERY = "SHOW STATUS LIKE 'wsrep_ready'"
GTID_IN_USE_QUERY = "SELECT WSREP_LAST_SEEN_GTID()"  # wsrep_gtid_domain_id can differ from the domain in use
STATE_QUERY = f"{GTID_IN_USE_QUERY}, @@wsrep_gtid_mode, @@gtid_binlog_pos"
START_POSITION_QUERY = "SELECT @@wsrep_start_position"  # GROUP:SEQNO,GTID
STORED_GTID = re.compile(r",(-?\d+)-(-?\d+)-(\d+)")  # domains and ids >= 2**31 are printed as negative
CURRENT_LOG_QUERY = "SHOW MASTER STATUS"  # each start of the server begins a new log
LOG_START_QUERY = "SELECT IFNULL(BINLOG_GTID_POS('{name}', 4), '')"
POSITION_QUERY = "SELECT @@gtid_binlog_pos"
HISTORY_QUERY = "SELECT @@gtid_binlog_state"
TABLE = "mysql.cluster_numbering"  # one row per jump; of two simultaneous jumps, one fails on a duplicate key
LAST_JUMP_SQL = f"""CREATE TABLE IF NOT EXISTS {TABLE}
(id INT PRIMARY KEY, server_id BIGINT NOT NULL, number BIGINT NOT NULL) ENGINE = InnoDB;
SET wsrep_sync_wait = 1; SELECT id, server_id, number FROM {TABLE} ORDER BY id DESC LIMIT 1"""
# This is the only way to change the server id of a running member. The server adopts the GTID in the value, then
# rejects the statement and logs "SST failed". Nothing else happens (see wsrep_set_local_position in its source).
SET_GTID_SQL = f"SET GLOBAL wsrep_start_position = '{NO_GROUP}:-1,{{gtid}}'"
# A new binary log is started after the jump. The old log can contain writes with low sequence numbers from just
# before the jump, and a restore would reject those numbers.
JUMP_SQL = f"""SET GLOBAL wsrep_gtid_domain_id = {{domain}};
SET wsrep_gtid_seq_no = {{number}}; INSERT INTO {TABLE} VALUES ({{id}}, {{server}}, {{number}});
FLUSH LOCAL BINARY LOGS"""
INTERVAL = 0.5  # seconds between two attempts


def main() -> None:
    """Correct the numbering, and print what was done."""
    domain = int(sys.argv[1])
    if "--first" in sys.argv:
        continue_after_start(domain, gap="--gap" in sys.argv)
    else:
        leave_domain_0(domain, wait="--wait" in sys.argv)


def continue_after_start(domain: int, *, gap: bool) -> None:
    """Make the node that started the group continue after its last GTID. Other nodes must not have joined yet.

    Jump if the node might lack some writes (`gap`), because the sequence numbers of those writes must not be used
    again. Also jump if some writes got wrong GTIDs. That is the case if the group was using another domain when it
    stopped, or if a client has written between the server's start and this call.
    """
    logged = logged_gtid_at_start(domain)
    last = stored_gtid_at_start() or logged
    if last is None:
        return
    gap = gap or last.domain != domain
    if not gap and last == logged and gtid.parse_one(run(*CLIENT, GTID_IN_USE_QUERY)).server == last.server:
        return
    last = last._replace(domain=domain)
    set_gtid(last)
    history = gtid.in_domain(run(*CLIENT, HISTORY_QUERY), domain)
    if gap or gtid.in_domain(run(*CLIENT, POSITION_QUERY), domain) != str(logged or ""):
        highest = max(entry.sequence for entry in (last, *gtid.parse(history)))
        last = renumber(last._replace(sequence=highest), alone=True)
    print(f"the server continues after {last}")


def stored_gtid_at_start() -> gtid.Gtid | None:
    """Return the last GTID that InnoDB had stored when the server started. After a crash, there may be none.

    This GTID is preferred to the last GTID in the binary log, because joining nodes also continue after their
    stored GTID. The two can differ: if the last statement failed, the stored GTID is ahead of the binary log.
    """
    match = STORED_GTID.search(run(*CLIENT, START_POSITION_QUERY))
    if not match or match[2] == "0":
        return None
    return gtid.Gtid(int(match[1]) % 2**32, int(match[2]) % 2**32, int(match[3]))


def logged_gtid_at_start(domain: int) -> gtid.Gtid | None:
    """Return the domain's last GTID in the binary log at the time when the server started."""
    log = run(*CLIENT, CURRENT_LOG_QUERY).split()
    position = run(*CLIENT, LOG_START_QUERY.format(name=log[0])) if log else ""
    return next((entry for entry in gtid.parse(position) if entry.domain == domain), None)


def leave_domain_0(domain: int, *, wait: bool) -> None:
    """Correct the numbering if the domain is 0.

    If the server has not joined its group yet, `wait` decides what happens: if true, wait until the server has
    joined; if false, return at once.
    """
    while not is_ready() or not (state := command_output(*CLIENT, STATE_QUERY).split()):
        if not wait:
            return
        time.sleep(INTERVAL)
    in_use, has_domain, *position = state
    if has_domain == "1" and gtid.parse_one(in_use).domain == 0 != domain:
        gtids = gtid.parse(",".join([*position, in_use]))
        server_id = next((entry for entry in gtids if entry.domain == domain), gtids[-1]).server
        jump = renumber(gtid.Gtid(domain, server_id, max(entry.sequence for entry in gtids)))
        print(f"the server used GTID domain 0; it now continues after {jump}")


def is_ready() -> bool:
    """Return whether the server is in its group, and accepts statements."""
    return command_output(*CLIENT, READY_QUERY).split()[1:] == ["ON"]


def renumber(last: gtid.Gtid, *, alone: bool = False) -> gtid.Gtid:
    """Jump beyond the group's last transaction and all earlier jumps, and return the GTID of the jump.

    Normally, the node adopts the server id of the latest earlier jump, so that all nodes use the same id. If
    `alone` is true, no other node has joined yet, and the server id of `last` is used. The caller must then have
    set that id on the server.

    Retry after an error. Giving up could leave the node with the right domain but wrong numbers, and no check
    detects that state.
    """
    while True:
        try:
            jumps, server_id, highest = map(int, run(*CLIENT, LAST_JUMP_SQL).split() or (0, last.server, 0))
            if alone:
                server_id = last.server
            else:
                set_gtid(gtid.Gtid(last.domain, server_id, 0))
            number = max(last.sequence, highest) + 2 * gtid.GAP
            run(*CLIENT, JUMP_SQL.format(domain=last.domain, id=jumps + 1, server=server_id, number=number))
            return gtid.Gtid(last.domain, server_id, number)
        except RefusedError as error:
            print(error, file=sys.stderr, flush=True)
            time.sleep(INTERVAL)


def set_gtid(last: gtid.Gtid) -> None:
    """Make the server continue after this GTID. Exit with an error if its domain or id still differs."""
    command_output(*CLIENT, SET_GTID_SQL.format(gtid=last))
    in_use = gtid.parse_one(run(*CLIENT, GTID_IN_USE_QUERY).strip())
    if (in_use.domain, in_use.server) != (last.domain, last.server):
        sys.exit(f"the server still uses the GTID {in_use}; stop all servers of the group, then run `cluster up`")
