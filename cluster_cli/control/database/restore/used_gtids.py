"""Find the highest transaction numbers of a database, on its nodes and in its backups."""

from collections.abc import Sequence

from cluster_cli.control.backup_nodes import backup_nodes, list_backups
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.restore import gtid_numbers
from cluster_cli.services.database.sql import MARIADB_COMMAND
from cluster_cli.topology.names import domain_id
from cluster_node.mysql.gtid_sets import GtidSet

# A backup of this kind only records that a restore happened. It has no GTID position (see
# cluster_node/backup/backup.py).
RESTORED = "restored"
BINLOG_POSITION = f'{MARIADB_COMMAND} -BNe "SELECT @@gtid_binlog_pos"'
GTID_SETS = (
    "mysql --no-defaults --connect-timeout=3 -BN --raw -e \"SELECT REPLACE(@@GLOBAL.gtid_executed, '\\n', '');"
    " SELECT REPLACE(received_transaction_set, '\\n', '') FROM performance_schema.replication_connection_status\""
)


def next_sequence(live: LiveDatabase, running: Sequence[str]) -> int:
    """Return the next sequence number for MariaDB GTIDs. It is over a million above the highest used number."""
    domain, numbers = domain_id(live.workspace.topology, live.name), [0]
    for position in (*output_lines(live, running, BINLOG_POSITION), *backup_positions(live)):
        numbers += gtid_numbers.sequence_numbers(position, domain)
    return gtid_numbers.next_free_number(max(numbers))


def used_gtids(live: LiveDatabase, running: Sequence[str], used_before: str) -> GtidSet:
    """Return the MySQL GTIDs that new writes must avoid: all used GTIDs, and a margin of over a million more.

    `used_before` is a GTID set that was marked as used earlier. The result includes this set.
    """
    return gtid_numbers.used_range(
        text
        for text in (*output_lines(live, running, GTID_SETS), *backup_positions(live), used_before)
        if ":" in text
    )


def output_lines(live: LiveDatabase, running: Sequence[str], command: str) -> list[str]:
    """Run a command on the running nodes, and return all output lines. Nodes on which it fails are skipped."""
    replies = [live.run(node, command) for node in running]
    return [line for reply in replies if reply.rc == 0 for line in reply.out.splitlines()]


def backup_positions(live: LiveDatabase) -> list[str]:
    """Return the positions of all backups of the database."""
    rows = [
        backup
        for reply in list_backups(backup_nodes(live.workspace, live.name)).values()
        for backup in reply["backups"]
    ]
    return [
        backup["position"] for backup in rows if backup["database"] == live.name and backup["kind"] != RESTORED
    ]
