"""Return a Galera node to the GTID numbering of its group. The arguments are: DOMAIN [--wait]

MariaDB sets the domain only on the node that starts a group, and on nodes that receive data from another one.
If a group forms again by itself after all its nodes crashed, they use domain 0. They may also use different server
ids and numbers for the same write. Backups and standbys follow only the group's domain, so they would miss all
later writes.

So each node sets the domain and a common server id, and then writes one transaction with a much higher number:
a jump. Nodes with that domain and id continue from there, so all of them agree after the last jump. A backup node
treats a jump as a gap, and makes a full copy.
"""

import sys
import time

from cluster_node.base.commands import output, run
from cluster_node.base.errors import RefusedError
from cluster_node.galera.state import CLIENT, NO_GROUP
from cluster_node.mariadb import gtid

READY = "SHOW STATUS LIKE 'wsrep_ready'"
IN_USE = "SELECT WSREP_LAST_SEEN_GTID()"  # wsrep_gtid_domain_id can show another domain than the one in use
STATE = f"{IN_USE}, @@wsrep_gtid_mode, @@gtid_binlog_pos"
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
    """Correct the numbering if the domain is 0. If the server is not in its group, wait only with --wait."""
    domain = int(sys.argv[1])
    while not is_ready() or not (state := output(*CLIENT, STATE).split()):
        if "--wait" not in sys.argv:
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


def renumber(last: gtid.Gtid) -> gtid.Gtid:
    """Jump beyond the group's last transaction and all earlier jumps, and return the GTID of the jump.

    Try again after an error. Otherwise, the node would keep wrong numbers in the right domain, unnoticed.
    """
    while True:
        try:
            jumps, server, highest = map(int, run(*CLIENT, LAST_JUMP).split() or (0, last.server, 0))
            set_domain_and_id(last.domain, server)
            number = max(last.sequence, highest) + 2 * gtid.GAP
            run(*CLIENT, JUMP.format(domain=last.domain, id=jumps + 1, server=server, number=number))
            return gtid.Gtid(last.domain, server, number)
        except RefusedError as error:
            print(error, file=sys.stderr, flush=True)
            time.sleep(INTERVAL)


def set_domain_and_id(domain: int, server: int) -> None:
    """Make the server use this domain and server id for new GTIDs. Exit with an error if it does not."""
    output(*CLIENT, SET_GTID.format(gtid=gtid.Gtid(domain, server, 0)))
    in_use = gtid.parse_one(run(*CLIENT, IN_USE).strip())
    if (in_use.domain, in_use.server) != (domain, server):
        sys.exit(f"the server still uses the GTID {in_use}; stop all servers of the group, then run `cluster up`")
