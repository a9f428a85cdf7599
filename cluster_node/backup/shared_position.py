"""Find and store the GTID position from which a single restored node rejoins the other nodes of its database.

In the modes `replication` and `group_replication`, a node can rejoin from any position. In Galera, the position
must belong to a transaction with a known seqno (Galera's sequence number). Restore requests and results use the
key `seat` for the rejoin position. A "copy" is a full or incremental backup of the data files.
"""

import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from cluster_node.backup import galera
from cluster_node.backup.backup import Backup
from cluster_node.backup.catalogue import Backups
from cluster_node.backup.engines import get_engine
from cluster_node.backup.histories import ending_mark, history_at
from cluster_node.backup.repository import Repository
from cluster_node.backup.restore_steps import unpack_logs
from cluster_node.backup.settings import Database, hold_lock
from cluster_node.backup.temporary_folder import temporary_folder
from cluster_node.backup.temporary_server import TemporaryServer
from cluster_node.base.errors import RefusedError
from cluster_node.mariadb.gtid import parse_one
from cluster_node.mysql import positions

GALERA = "galera"
# A position has the key `gtid`. In Galera, it also has `group` and `seqno`; the seqno is 0 until it has been read
# from the restored files. The position of a new Galera group has the key `sequence` instead of `gtid`. `sequence`
# is the GTID sequence number after which the group continues.
Position = dict[str, Any]
FinishCallback = Callable[[TemporaryServer], None]


def refuse_earlier_history(backups: Backups, copy: Backup) -> None:
    """Raise RefusedError if a copy predates the current series of backups (see histories.py)."""
    name = copy.database
    if copy.history == history_at(backups, name):
        return
    end = ending_mark(backups, name, copy.history)
    when = f" on {time.strftime('%Y-%m-%d %H:%M:%S', time.gmtime(end.at))} UTC ({end.position})" if end else ""
    raise RefusedError(
        f"after {copy.id}, a new history of {name} began{when}, so this copy may have transactions that the other "
        f"nodes lack. Next: choose a later copy, or make one with `cluster backup run {name}`"
    )


def last_position(
    database: Database, repository: Repository, logs: Sequence[Backup], start: str
) -> tuple[list[Backup], Position]:
    """Return the binary logs to apply, and the latest position from which a node can rejoin.

    Args:
        logs: All binary logs after the restored copy.
        start: The position of that copy.
    """
    if database["mode"] != GALERA:
        return [*logs], {"gtid": logs[-1].position if logs else start, "seqno": 0}
    last = find_last_seqno(database, repository, logs)
    if last is None or positions.reaches(start, last[0]):
        return [], {"gtid": start, "seqno": 0}
    gtid, seqno, count = last
    return [*logs[:count]], {"gtid": gtid, "seqno": seqno}


def find_last_seqno(
    database: Database, repository: Repository, logs: Sequence[Backup]
) -> tuple[str, int, int] | None:
    """Find the last transaction in `logs` that has a seqno.

    Return the transaction's GTID, its seqno, and the number of entries of `logs` that must be applied to reach it.
    """
    name = database["name"]
    with hold_lock(f"seat-{name}"), temporary_folder(f"{name}-seat") as folder:
        for count in range(len(logs), 0, -1):
            for unpacked in unpack_logs(repository, [logs[count - 1]], folder):
                if last := galera.find_last_seqno_in_logs(unpacked.paths, database["domain"]):
                    return *last, count
    return None


@contextmanager
def storing_position(database: Database, data_dir: str, position: Position | None) -> Iterator[FinishCallback]:
    """Provide a function that the caller runs after it has applied the binary logs.

    For Galera, the provided function stores the position in the restored files. For MySQL, the function reads the
    exact GTID set from the server. In both cases, `position` is updated in place.

    Args:
        data_dir: The restored data directory.
        position: The result of `last_position`, or None if no node will rejoin with these files.

    Raises:
        RefusedError: At the end of the block, the restored Galera files do not have the expected position.
    """
    if position and positions.is_gtid_set(position["gtid"]):

        def read_gtid_set(server: TemporaryServer) -> None:
            position["gtid"] = positions.in_domain(get_engine(database).position(server.query, ""), 0)

        yield read_gtid_set
    elif position is None or database["mode"] != GALERA:
        yield lambda _server: None
    else:
        group, seqno = galera.read_position(data_dir)
        position.update(group=group, seqno=position["seqno"] or seqno)

        def store_seqno(server: TemporaryServer) -> None:
            if position["seqno"] > seqno:
                galera.set_position(server, group, position["seqno"], position["gtid"])

        yield store_seqno
        check_position(data_dir, group, position["seqno"])


@contextmanager
def storing_new_group(data_dir: str, position: Position, start: str) -> Iterator[FinishCallback]:
    """Provide a function that stores the first position of a new Galera group in restored files.

    Nodes with such files form a group without copying data from each other. The new group's seqno must be higher
    than the previous group's seqno. Otherwise InnoDB would ignore the new position, because it picks the stored
    position with the highest seqno, regardless of the group (trx_rseg_read_wsrep_checkpoint).

    Args:
        data_dir: The restored data directory.
        position: The `group` and `sequence` of the new group. This function adds `seqno` to it.
        start: The GTID of the restored copy.
    """
    group, seqno = position["group"], galera.read_position(data_dir)[1] + 1
    position["seqno"] = seqno
    gtid = str(parse_one(start)._replace(sequence=position["sequence"]))
    yield lambda server: galera.set_new_group(server, group, seqno, gtid)
    check_position(data_dir, group, seqno)


def check_position(data_dir: str, group: str, seqno: int) -> None:
    """Raise RefusedError unless the restored files have this Galera position."""
    if (stored := galera.read_position(data_dir)) != (group, seqno):
        raise RefusedError(f"the restored files have the position {stored[0]}:{stored[1]}, not {group}:{seqno}")
