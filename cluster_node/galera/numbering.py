"""Return a Galera node to the GTID domain of its group. The arguments are: DOMAIN [--wait]

MariaDB sets the domain only on the node that starts a group, and on nodes that receive data from another one.
If a group forms again by itself after all its nodes crashed, they use domain 0. Each node also counts from a
different number then. Backups and standbys follow only the group's domain, so they would miss all later writes.

So each node sets the domain, and then writes one transaction with a much higher number: a jump. After the last
jump, all nodes with the same server id in their GTIDs use the same numbers. A backup node treats a jump as a gap,
and makes a full copy.
"""

import sys
import time

from cluster_node.base.commands import output, run
from cluster_node.base.errors import RefusedError
from cluster_node.galera.state import CLIENT
from cluster_node.mariadb import gtid

# WSREP_LAST_SEEN_GTID() shows the domain in use, whereas wsrep_gtid_domain_id may show the configured one.
STATE = "SELECT @@wsrep_gtid_mode, WSREP_LAST_SEEN_GTID(), @@gtid_binlog_state"
READY = "SHOW STATUS LIKE 'wsrep_ready'"
TABLE = "mysql.cluster_numbering"  # a row for each jump; its key makes one of two simultaneous jumps fail
SET_DOMAIN = f"""CREATE TABLE IF NOT EXISTS {TABLE} (id INT PRIMARY KEY, number BIGINT NOT NULL) ENGINE = InnoDB;
SET GLOBAL wsrep_gtid_domain_id = {{domain}};
SET wsrep_sync_wait = 1; SELECT COUNT(*), COALESCE(MAX(number), 0) FROM {TABLE}"""
# The log is closed after the jump, because a restore would reject the low numbers of the writes just before it.
JUMP = f"""SET wsrep_gtid_seq_no = {{number}}; INSERT INTO {TABLE} VALUES ({{id}}, {{number}});
FLUSH LOCAL BINARY LOGS"""
INTERVAL = 0.5  # seconds between two attempts


def main() -> None:
    """Correct the server's domain if it is 0. If the server is not in its group, wait only with --wait."""
    domain = int(sys.argv[1])
    while output(*CLIENT, READY).split()[1:] != ["ON"] or not (state := output(*CLIENT, STATE).split()):
        if "--wait" not in sys.argv:
            return
        time.sleep(INTERVAL)
    has_domain, *positions = state
    if has_domain == "1" and gtid.parse_one(positions[0]).domain == 0 != domain:
        # This must be known before the domain is set, because the next write then replaces the highest number.
        used = max(gtid.last_sequences(",".join(positions)).values())
        number = renumber(domain, used)
        print(f"the server used GTID domain 0; it now continues in domain {domain}, after number {number}")


def renumber(domain: int, used: int) -> int:
    """Set the domain, jump beyond the number `used` and all earlier jumps, and return the new number.

    After an error, it tries again, because the right domain with a wrong number would go unnoticed.
    """
    while True:
        try:
            jumps, highest = map(int, run(*CLIENT, SET_DOMAIN.format(domain=domain)).split())
            number = max(used, highest) + 2 * gtid.GAP
            run(*CLIENT, JUMP.format(id=jumps + 1, number=number))
            return number
        except RefusedError as error:
            print(error, file=sys.stderr, flush=True)
            time.sleep(INTERVAL)
