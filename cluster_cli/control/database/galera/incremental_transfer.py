"""Decide whether a restored Galera node can join by incremental state transfer (IST).

A joining node reports its last change. If another node still has all newer changes in its cache (gcache), the
joining node receives just those changes. Otherwise the joining node receives a full copy. As a safety margin,
Galera treats the oldest 1/128 of the cached changes as unavailable. The margin is at most a million changes
(Galera's gcs/src/gcs_group.cpp, group_find_ist_donor).
"""

from collections.abc import Mapping
from dataclasses import dataclass

from cluster_cli.base.outcome import Outcome
from cluster_cli.control.database.restored_position import RestoredPosition
from cluster_cli.services.database.sql import MARIADB_COMMAND

CACHE_QUERY = (
    f"{MARIADB_COMMAND} -BNe \"SHOW STATUS LIKE 'wsrep%'; "
    "SELECT 'fragments', @@GLOBAL.wsrep_trx_fragment_size; SELECT 'history', @@GLOBAL.gtid_binlog_state\""
)
# This safety margin is twice as large as Galera's own, because the cache keeps dropping old changes while the
# node starts.
MARGIN_DIVISOR, MAX_MARGIN = 64, 2 << 20


@dataclass(frozen=True)
class Cache:
    """The state of a node's write-set cache (gcache).

    Attributes:
        group: The UUID of the Galera group.
        first: The sequence number of the oldest cached change, or 0 if the cache is empty.
        last: The sequence number of the newest change.
        fragments: Whether transactions are replicated in fragments (streaming replication). Fragments are not in
            the binary log until the transaction commits.
        history: The node's `gtid_binlog_state`.
    """

    group: str
    first: int
    last: int
    fragments: bool = False
    history: str = ""


def parse_cache(outcome: Outcome | None) -> Cache | None:
    """Return the state of a node's cache from the output of CACHE_QUERY; None if the node did not respond."""
    if outcome is None or outcome.rc != 0:
        return None
    rows = (line.split("\t", 1) for line in outcome.stdout.splitlines() if "\t" in line)
    values = {row[0]: row[1] for row in rows}
    first, last = (int(values.get(f"wsrep_{name}", 0)) for name in ("local_cached_downto", "last_committed"))
    group = values.get("wsrep_cluster_state_uuid", "")
    cache = Cache(group, first, last, values.get("fragments", "0") != "0", values.get("history", ""))
    return cache if first <= last else Cache(group, 0, last, cache.fragments, cache.history)


def required_seqno(caches: Mapping[str, Cache]) -> int | None:
    """Return the lowest sequence number from which a node can join by IST, or None if nothing is cached."""
    first_seqnos = [cache.first for cache in caches.values() if cache.first]
    if not first_seqnos:
        return None
    margin = min((max(cache.last for cache in caches.values()) - min(first_seqnos)) // MARGIN_DIVISOR, MAX_MARGIN)
    return min(first_seqnos) + margin


def refusal_reason(restored: RestoredPosition, caches: Mapping[str, Cache]) -> str:
    """Return why a node with restored data cannot join by IST, or "" if it can.

    `caches` has the cache state of each of the other nodes.
    """
    groups = {cache.group for cache in caches.values()}
    if restored.group and groups != {restored.group}:
        return (
            f"the backup is from group {restored.group}, and the other nodes are in {' and '.join(sorted(groups))}"
        )
    last = max(cache.last for cache in caches.values())
    if restored.seqno > last:
        return f"the backup has changes up to {restored.seqno}, and the other nodes only up to {last}"
    if fragmented := [node for node, cache in caches.items() if cache.fragments]:
        names = ", ".join(fragmented)
        return (
            f"{names} replicates transactions in fragments (wsrep_trx_fragment_size), "
            "and fragments are not in the binary log"
        )
    oldest = required_seqno(caches)
    if oldest is None or (restored.seqno and restored.seqno < oldest):
        cached = "nothing" if oldest is None else f"only changes after {oldest}"
        return (
            f"the backup ends at change {restored.seqno}, "
            f"but the caches of the other nodes have {cached} (see gcache.size)"
        )
    return ""
