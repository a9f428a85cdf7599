"""Return a Galera node to the GTID numbering of its group.

MariaDB sets the domain only on the node that starts a group, and on nodes that receive data from another one.
If a group forms again by itself after all its nodes crashed, they use domain 0. They may also use different server
ids and numbers for the same write. Backups and standbys follow only the group's domain, so they would miss all
later writes.

So each node sets the domain and a common server id, and then writes one transaction with a much higher number:
a jump. Nodes with that domain and id continue from there, so all of them agree after the last jump. A backup node
treats a jump as a gap, and makes a full copy.

A node that is told to start a group has the right domain, but uses its own server id, and may count from an old
number. The other nodes continue after their last GTID, so this node must do the same.

Usage: galera-numbering DOMAIN [--wait]            correct domain 0; --wait waits until the server is in its group
       galera-numbering DOMAIN --first [--gap]     this node has started the group; --gap if writes may be missing
"""

import re
import sys
import time

from cluster_node.base.commands import output, run
from cluster_node.base.errors import RefusedError
from cluster_node.galera.state import CLIENT, NO_GROUP
from cluster_node.mariadb import gtid

READY = "SHOW STATUS LIKE 'wsrep_ready'"
IN_USE = "SELECT WSREP_LAST_SEEN_GTID()"  # wsrep_gtid_domain_id can show another domain than the one in use
STATE = f"{IN_USE}, @@wsrep_gtid_mode, @@gtid_binlog_pos"
START_POSITION = "SELECT @@wsrep_start_position"  # GROUP:SEQNO,GTID
STORED = re.compile(r",(-?\d+)-(-?\d+)-(\d+)")  # the server prints domains and ids from 2**31 on as negative
CURRENT_LOG = "SHOW MASTER STATUS"  # each start of the server begins a new log
LOG_START = "SELECT IFNULL(BINLOG_GTID_POS('{name}', 4), '')"
POSITION = "SELECT @@gtid_binlog_pos"
HISTORY = "SELECT @@gtid_binlog_state"
TABLE = "mysql.cluster_numbering"  # a row for each jump; its key makes one of two simultaneous jumps fail
LAST_JUMP = f"""CREATE TABLE IF NOT EXISTS {TABLE}
(id INT PRIMARY KEY, server_id BIGINT NOT NULL, number BIGINT NOT NULL) ENGINE = InnoDB;
SET wsrep_sync_wait = 1; SELECT id, server_id, number FROM {TABLE} ORDER BY id DESC LIMIT 1"""
# This is the only way to change the server id of a running member. The server takes the GTID from the value, then
# rejects the statement and logs "SST failed", without any other effect (wsrep_set_local_position in its source).
SET_GTID = f"SET GLOBAL wsrep_start_position = '{NO_GROUP}:-1,{{gtid}}'"
# The log is closed after the jump, because a restore would reject the low numbers of the writes just before it.
JUMP = f"""SET GLOBAL wsrep_gtid_domain_id = {{domain}};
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
    """Let the node that has started the group continue after its last GTID. Other nodes must not have joined yet.

    Jump if writes may be missing, because their numbers must not be used again. Also jump if writes have wrong
    GTIDs: because the group stopped in another domain, or because a client has already written.
    """
    logged = logged_before_start(domain)
    last = stored_before_start() or logged
    if last is None:
        return
    gap = gap or last.domain != domain
    if not gap and last == logged and gtid.parse_one(run(*CLIENT, IN_USE)).server == last.server:
        return
    last = last._replace(domain=domain)
    set_gtid(last)
    history = gtid.in_domain(run(*CLIENT, HISTORY), domain)
    if gap or gtid.in_domain(run(*CLIENT, POSITION), domain) != str(logged or ""):
        highest = max(each.sequence for each in (last, *gtid.parse(history)))
        last = renumber(last._replace(sequence=highest), alone=True)
    print(f"the server continues after {last}")


def stored_before_start() -> gtid.Gtid | None:
    """Return the last GTID that InnoDB had stored when the server started. After a crash, there may be none.

    Joining nodes continue after their stored GTID. It is ahead of the binary log if the last statement failed.
    """
    found = STORED.search(run(*CLIENT, START_POSITION))
    if not found or found[2] == "0":
        return None
    return gtid.Gtid(int(found[1]) % 2**32, int(found[2]) % 2**32, int(found[3]))


def logged_before_start(domain: int) -> gtid.Gtid | None:
    """Return the last GTID of a domain that the binary log had when the server started."""
    log = run(*CLIENT, CURRENT_LOG).split()
    position = run(*CLIENT, LOG_START.format(name=log[0])) if log else ""
    return next((each for each in gtid.parse(position) if each.domain == domain), None)


def leave_domain_0(domain: int, *, wait: bool) -> None:
    """Correct the numbering if the domain is 0. If the server is not in its group, wait or do nothing."""
    while not is_ready() or not (state := output(*CLIENT, STATE).split()):
        if not wait:
            return
        time.sleep(INTERVAL)
    in_use, has_domain, *position = state
    if has_domain == "1" and gtid.parse_one(in_use).domain == 0 != domain:
        known = gtid.parse(",".join([*position, in_use]))
        server = next((each for each in known if each.domain == domain), known[-1]).server
        jump = renumber(gtid.Gtid(domain, server, max(each.sequence for each in known)))
        print(f"the server used GTID domain 0; it now continues after {jump}")


def is_ready() -> bool:
    """Return whether the server is in its group, and accepts statements."""
    return output(*CLIENT, READY).split()[1:] == ["ON"]


def renumber(last: gtid.Gtid, *, alone: bool = False) -> gtid.Gtid:
    """Jump beyond the group's last transaction and all earlier jumps, and return the GTID of the jump.

    Nodes that jump together use the server id of the latest jump. A node that is `alone` must already use that of
    `last`.

    Try again after an error. Otherwise, the node would keep wrong numbers in the right domain, unnoticed.
    """
    while True:
        try:
            jumps, server, highest = map(int, run(*CLIENT, LAST_JUMP).split() or (0, last.server, 0))
            if alone:
                server = last.server
            else:
                set_gtid(gtid.Gtid(last.domain, server, 0))
            number = max(last.sequence, highest) + 2 * gtid.GAP
            run(*CLIENT, JUMP.format(domain=last.domain, id=jumps + 1, server=server, number=number))
            return gtid.Gtid(last.domain, server, number)
        except RefusedError as error:
            print(error, file=sys.stderr, flush=True)
            time.sleep(INTERVAL)


def set_gtid(last: gtid.Gtid) -> None:
    """Make the server continue after this GTID. Exit with an error if it keeps another domain or server id."""
    output(*CLIENT, SET_GTID.format(gtid=last))
    in_use = gtid.parse_one(run(*CLIENT, IN_USE).strip())
    if (in_use.domain, in_use.server) != (last.domain, last.server):
        sys.exit(f"the server still uses the GTID {in_use}; stop all servers of the group, then run `cluster up`")
