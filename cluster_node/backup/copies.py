"""Make a "copy" of a database: a full or incremental backup of the data files on one of its nodes."""

import secrets
import time
from collections.abc import Mapping
from dataclasses import replace

from cluster_node.backup import results
from cluster_node.backup.backup import (
    COPY_KINDS,
    FULL,
    INCREMENTAL,
    Backup,
    BrokenBackupError,
    format_id_time,
    unfinished_snapshots,
)
from cluster_node.backup.catalogue import Backups, copy_chain, latest_copy
from cluster_node.backup.engines import get_engine
from cluster_node.backup.histories import history_at
from cluster_node.backup.replaced import refuse_if_replaced
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import Database, Settings, hold_lock
from cluster_node.base.copy_source import CopySource, SourceError
from cluster_node.base.errors import RefusedError
from cluster_node.mysql import positions
from cluster_node.mysql.source_selection import State, describe_unusable_nodes, query_states, usable_sources

MAX_CHAIN_LENGTH = 60  # incremental copies in a row are limited, because a restore applies them one by one


def make_copy(settings: Settings, database: Database, repository: Repository, kind: str) -> Backup:
    """Make a full or an incremental copy. If there is no earlier copy to build on, always make a full copy.

    Raises:
        ReplacedError: The database does not have the data of its earlier backups.
        BusyError: Another copy is being made.
        RefusedError: The copy failed.
    """
    name = database["name"]
    with hold_lock(f"copy-{name}", wait=False):
        backups, others = repository.snapshots()
        repository.forget(unfinished_snapshots(others, name, COPY_KINDS))
        nodes, errors = query_states(settings, database)
        refuse_if_replaced(nodes, backups, name)
        source, base = select_source(nodes, backups, database, kind)
        if source is None:
            raise RefusedError(f"no node of {name} can provide a copy: {describe_unusable_nodes(nodes, errors)}")
        return copy_from(settings, database, repository, source, base, history_at(backups, name))


def select_source(
    nodes: Mapping[CopySource, State], backups: Backups, database: Database, kind: str
) -> tuple[CopySource | None, Backup | None]:
    """Return the node that provides the copy, and the copy to build on (None for a full copy).

    An incremental copy must come from the same node and data files as the copy that it builds on. If that node is
    now the primary and a replica is usable, a replica provides a full copy instead.
    """
    sources = usable_sources(nodes)
    if not any(state["primary"] for state in nodes.values()):
        # Galera has no primary, but clients normally write to its first node, even if none is connected now.
        # A node refuses schema changes near the end of a copy.
        writer = database["nodes"][0]["name"]
        sources.sort(key=lambda source: (nodes[source]["clients"], source.name == writer))
    base = latest_copy(backups, database["name"])
    if kind == INCREMENTAL and get_engine(database).supports_incremental and base and can_be_base(backups, base):
        replicas = [source for source in sources if not nodes[source]["primary"]]
        base_sources = [
            source for source in sources if source.name == base.node and nodes[source]["lineage"] == base.lineage
        ]
        if base_sources and (base_sources[0] in replicas or not replicas):
            return base_sources[0], base
    return (sources[0] if sources else None), None


def can_be_base(backups: Backups, copy: Backup) -> bool:
    """Return whether an incremental copy can build on `copy`."""
    try:
        return len(copy_chain(backups, copy)) <= MAX_CHAIN_LENGTH
    except BrokenBackupError:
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
    name, kind, run_id, started = (
        database["name"],
        INCREMENTAL if base else FULL,
        secrets.token_hex(8),
        time.time(),
    )
    backup = Backup(
        id=f"{name}-{format_id_time(started)}-{kind}", database=name, kind=kind, at=round(started, 3),
        node=source.name, engine=database["engine"], topology=database["topology"], base=base.id if base else "",
        history=history,
    )  # fmt: skip
    parameters = {
        "run": run_id,
        "rate": settings["megabytes_per_second"],
        **({"since": base.to_lsn} if base else {}),
    }
    try:
        backup = repository.put(backup, source.copy(**parameters), run_id)
        result = source.get_json("/made", run=run_id)
    except SourceError as error:
        raise RefusedError(f"{error}{source.copy_error(run_id)}") from error
    if not result["whole"] or result["bytes"] != backup.bytes:
        raise RefusedError(f"the copy from {source.name} is incomplete: {result.get('why', 'bytes are missing')}")
    backup = replace(
        backup, lineage=result["lineage"], from_lsn=result["from_lsn"], to_lsn=result["to_lsn"],
        version=result["version"], seconds=round(time.time() - started, 3),
        start=positions.in_domain(result.get("start", ""), database["domain"]),
        position=positions.in_domain(result["position"], database["domain"]),
    )  # fmt: skip
    validate_copy(backup, base)
    repository.commit(backup)
    results.record_backup(backup)
    return backup


def validate_copy(backup: Backup, base: Backup | None) -> None:
    """Raise RefusedError if a copy has no position, or does not continue its base."""
    if not backup.position:
        raise RefusedError(f"the copy from {backup.node} has no position in the binary logs")
    if base and (backup.lineage, backup.from_lsn) != (base.lineage, base.to_lsn):
        raise RefusedError(f"the data files of {backup.node} were replaced since {base.id}")
