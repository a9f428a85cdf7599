"""Find the highest transaction numbers of a database, on its nodes and in its backups."""

from collections.abc import Sequence

from cluster_cli.databases.live import Live
from cluster_cli.operations.backups import gtid_numbers
from cluster_cli.operations.backups.nodes import backup_nodes, list_backups
from cluster_cli.services.database.sql import MARIADB_COMMAND
from cluster_cli.topology.names import domain_id
from cluster_node.mysql.gtid_sets import GtidSet

# entries of this kind only mark a restore, and have no position (cluster_node/backup/backup.py)
RESTORED = "restored"
BINLOG_POSITION = f'{MARIADB_COMMAND} -BNe "SELECT @@gtid_binlog_pos"'
GTID_SETS = (
    "mysql --no-defaults --connect-timeout=3 -BN --raw -e \"SELECT REPLACE(@@GLOBAL.gtid_executed, '\\n', '');"
    " SELECT REPLACE(received_transaction_set, '\\n', '') FROM performance_schema.replication_connection_status\""
)


def next_sequence(live: Live, running: Sequence[str]) -> int:
    """Return the next sequence number for MariaDB GTIDs: more than a million above the highest used one."""
    domain, numbers = domain_id(live.workspace.topology, live.name), [0]
    for position in (*node_answers(live, running, BINLOG_POSITION), *backup_positions(live)):
        numbers += gtid_numbers.sequences(position, domain)
    return gtid_numbers.next_free_number(max(numbers))


def used_gtids(live: Live, running: Sequence[str], before: str) -> GtidSet:
    """Return the MySQL GTIDs that count as used: all used ones, and a range of more than a million beyond them.

    `before` is the GTID set that counted as used until now. It is included.
    """
    return gtid_numbers.used_range(
        text for text in (*node_answers(live, running, GTID_SETS), *backup_positions(live), before) if ":" in text
    )


def node_answers(live: Live, running: Sequence[str], question: str) -> list[str]:
    """Return the answers of the running nodes as lines. Nodes that do not answer are skipped."""
    answers = [live.run(node, question) for node in running]
    return [line for answer in answers if answer.rc == 0 for line in answer.out.splitlines()]


def backup_positions(live: Live) -> list[str]:
    """Return the positions of all backups of the database."""
    rows = [
        backup
        for reply in list_backups(backup_nodes(live.workspace, live.name)).values()
        for backup in reply["backups"]
    ]
    return [
        backup["position"] for backup in rows if backup["database"] == live.name and backup["kind"] != RESTORED
    ]
