"""Find and store the position from which a single restored node rejoins the other nodes of its database.

In the modes `replication` and `group_replication`, a node can rejoin from any position. In Galera, the position
must be that of a transaction with a known seqno. In restore requests and results, this position has the key
`seat`.
"""

import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from cluster_node.backup import galera
from cluster_node.backup.backup import Backup
from cluster_node.backup.catalogue import Backups
from cluster_node.backup.engines import engine_of
from cluster_node.backup.histories import end_of, history_at
from cluster_node.backup.repository import Repository
from cluster_node.backup.restore_steps import unpack_logs
from cluster_node.backup.settings import Database, held
from cluster_node.backup.temporary_folder import temporary_folder
from cluster_node.backup.temporary_server import TemporaryServer
from cluster_node.base.errors import RefusedError
from cluster_node.mariadb.gtid import parse_one
from cluster_node.mysql import positions

GALERA = "galera"
# A position has the key `gtid`. In Galera, it also has `group` and `seqno`; the seqno is 0 until it has been read
# from the restored files. The position of a new Galera group has `sequence` instead of `gtid`: the GTID sequence
# number after which the group continues.
Position = dict[str, Any]
Finish = Callable[[TemporaryServer], None]


def refuse_earlier_history(backups: Backups, copy: Backup) -> None:
    """Raise RefusedError if a copy is from before the current history."""
    name = copy.database
    if copy.history == history_at(backups, name):
        return
    end = end_of(backups, name, copy.history)
    when = f" on {time.strftime('%Y-%m-%d %H:%M:%S', time.gmtime(end.at))} UTC ({end.position})" if end else ""
    raise RefusedError(
        f"after {copy.id}, a new history of {name} began{when}, so this copy may have transactions that the other "
        f"nodes do not have. Next: choose a later copy, or make one: cluster backup run {name}"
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
    last = last_numbered(database, repository, logs)
    if last is None or positions.reaches(start, last[0]):
        return [], {"gtid": start, "seqno": 0}
    gtid, seqno, count = last
    return [*logs[:count]], {"gtid": gtid, "seqno": seqno}


def last_numbered(
    database: Database, repository: Repository, logs: Sequence[Backup]
) -> tuple[str, int, int] | None:
    """Return the GTID and seqno of the last transaction with a seqno, and how many logs it takes to reach it."""
    name = database["name"]
    with held(f"seat-{name}"), temporary_folder(f"{name}-seat") as folder:
        for count in range(len(logs), 0, -1):
            for each in unpack_logs(repository, [logs[count - 1]], folder):
                if last := galera.last_numbered_in(each.paths, database["domain"]):
                    return *last, count
    return None


@contextmanager
def stored_position(database: Database, data: str, position: Position | None) -> Iterator[Finish]:
    """Provide a function that the caller runs after it has applied the binary logs.

    For Galera, the function stores the position in the files. For MySQL, it reads the exact GTID set from the
    server. In both cases, `position` is updated in place.

    Args:
        data: The restored data directory.
        position: The result of `last_position`, or None if no node will rejoin with these files.

    Raises:
        RefusedError: At the end of the block, the files of a Galera node have a different position.
    """
    if position and positions.is_set(position["gtid"]):

        def read_set(server: TemporaryServer) -> None:
            position["gtid"] = positions.in_domain(engine_of(database).position(server.query, ""), 0)

        yield read_set
    elif position is None or database["mode"] != GALERA:
        yield lambda _server: None
    else:
        group, seqno = galera.position(data)
        position.update(group=group, seqno=position["seqno"] or seqno)

        def store(server: TemporaryServer) -> None:
            if position["seqno"] > seqno:
                galera.set_position(server, group, position["seqno"], position["gtid"])

        yield store
        check(data, group, position["seqno"])


@contextmanager
def new_group(data: str, position: Position, start: str) -> Iterator[Finish]:
    """Provide a function that stores the first position of a new Galera group in restored files.

    Nodes with such files form a group without copying data from each other. The new seqno is higher than that of
    the previous group, because InnoDB uses the highest seqno of all groups (trx_rseg_read_wsrep_checkpoint).

    Args:
        data: The restored data directory.
        position: The `group` and `sequence` of the new group. This function adds `seqno` to it.
        start: The GTID of the restored copy.
    """
    group, seqno = position["group"], galera.position(data)[1] + 1
    position["seqno"] = seqno
    gtid = str(parse_one(start)._replace(sequence=position["sequence"]))
    yield lambda server: galera.set_new_group(server, group, seqno, gtid)
    check(data, group, seqno)


def check(data: str, group: str, seqno: int) -> None:
    """Raise RefusedError unless the files have this position."""
    if (stored := galera.position(data)) != (group, seqno):
        raise RefusedError(f"the restored files have the position {stored[0]}:{stored[1]}, not {group}:{seqno}")
