"""Copy a database from one of its nodes to the repository."""

import secrets
import time
from collections.abc import Mapping
from dataclasses import replace

from cluster_node.backup import results
from cluster_node.backup.backup import COPIES, FULL, INCREMENTAL, Backup, BrokenError, time_in_id, unfinished
from cluster_node.backup.catalogue import Backups, copy_chain, latest_copy
from cluster_node.backup.engines import engine_of
from cluster_node.backup.histories import history_at
from cluster_node.backup.replaced import refuse_replaced
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import Database, Settings, held
from cluster_node.base.copy_source import CopySource, SourceError
from cluster_node.base.errors import RefusedError
from cluster_node.mysql import positions
from cluster_node.mysql.source_selection import State, states, unusable_nodes, usable

MAX_CHAIN = 60  # limit of incremental copies in a row, because a restore applies them one by one


def copy(settings: Settings, database: Database, repository: Repository, kind: str) -> Backup:
    """Make a full or an incremental copy. The copy is a full one if there is no earlier copy to build on.

    Raises:
        ReplacedError: The database does not continue the current history.
        BusyError: Another copy is being made.
        RefusedError: The copy failed.
    """
    name = database["name"]
    with held(f"copy-{name}", wait=False):
        backups, others = repository.snapshots()
        repository.forget(unfinished(others, name, COPIES))
        nodes, errors = states(settings, database)
        refuse_replaced(nodes, backups, name)
        source, base = select_source(nodes, backups, database, kind)
        if source is None:
            raise RefusedError(f"no node of {name} can provide a copy: {unusable_nodes(nodes, errors)}")
        return copy_from(settings, database, repository, source, base, history_at(backups, name))


def select_source(
    nodes: Mapping[CopySource, State], backups: Backups, database: Database, kind: str
) -> tuple[CopySource | None, Backup | None]:
    """Return the node that provides the copy, and the copy to build on (None for a full copy).

    An incremental copy must come from the same data files as its base. The primary provides an incremental copy
    only if no replica is usable.
    """
    sources = usable(nodes)
    base = latest_copy(backups, database["name"])
    if kind == INCREMENTAL and engine_of(database).incremental and base and can_be_base(backups, base):
        replicas = [each for each in sources if not nodes[each]["primary"]]
        same = [each for each in sources if each.name == base.node and nodes[each]["lineage"] == base.lineage]
        if same and (same[0] in replicas or not replicas):
            return same[0], base
    return (sources[0] if sources else None), None


def can_be_base(backups: Backups, copy: Backup) -> bool:
    """Return whether an incremental copy can build on `copy`."""
    try:
        return len(copy_chain(backups, copy)) <= MAX_CHAIN
    except BrokenError:
        return False


def copy_from(
    settings: Settings,
    database: Database,
    repository: Repository,
    source: CopySource,
    base: Backup | None,
    history: str,
) -> Backup:
    """Make a copy from the node `source`, and store it in the repository."""
    name, kind, run, began = database["name"], INCREMENTAL if base else FULL, secrets.token_hex(8), time.time()
    backup = Backup(
        id=f"{name}-{time_in_id(began)}-{kind}", database=name, kind=kind, at=round(began, 3), node=source.name,
        engine=database["engine"], topology=database["topology"], base=base.id if base else "", history=history,
    )  # fmt: skip
    parameters = {"run": run, "rate": settings["megabytes_per_second"], **({"since": base.to_lsn} if base else {})}
    try:
        backup = repository.put(backup, source.copy(**parameters), run)
        result = source.ask("/made", run=run)
    except SourceError as error:
        raise RefusedError(f"{error}{source.copy_error(run)}") from error
    if not result["whole"] or result["bytes"] != backup.bytes:
        raise RefusedError(f"the copy from {source.name} is incomplete: {result.get('why', 'bytes are missing')}")
    backup = replace(
        backup, lineage=result["lineage"], from_lsn=result["from_lsn"], to_lsn=result["to_lsn"],
        version=result["version"], seconds=round(time.time() - began, 3),
        start=positions.in_domain(result.get("start", ""), database["domain"]),
        position=positions.in_domain(result["position"], database["domain"]),
    )  # fmt: skip
    check(backup, base)
    repository.commit(backup)
    results.record_backup(backup)
    return backup


def check(backup: Backup, base: Backup | None) -> None:
    """Raise RefusedError if a copy has no position, or does not continue its base."""
    if not backup.position:
        raise RefusedError(f"the copy from {backup.node} has no position in the binary logs")
    if base and (backup.lineage, backup.from_lsn) != (base.lineage, base.to_lsn):
        raise RefusedError(f"the data files of {backup.node} were replaced since {base.id}")
