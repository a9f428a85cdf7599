"""Compare transactions of database nodes, for both engines.

MariaDB reports positions and histories (mariadb/gtid.py). MySQL reports GTID sets (gtid_sets.py), which are
recognised by their colons. Of two MariaDB positions, one always includes the other. Two MySQL sets can each have
transactions that the other lacks.
"""

from collections.abc import Iterable, Mapping

from cluster_node.mariadb import gtid
from cluster_node.mysql.gtid_sets import GtidSet, union


class DivergedError(ValueError):
    """No node has all transactions of the others."""


def is_set(*texts: str) -> bool:
    """Return whether any of the texts is a MySQL GTID set."""
    return any(":" in text for text in texts)


def contains(history: str, position: str) -> bool:
    """Return whether a history (for MySQL, a set) includes everything up to this position."""
    if is_set(history, position):
        return as_set(position) <= as_set(history)
    return gtid.contains(history, position)


def missing(history: str, other: str) -> tuple[str, ...]:
    """Return the transactions that are in `history` and not in `other`, grouped by their source server."""
    if is_set(history, other):
        left = GtidSet.parse(history) - GtidSet.parse(other)
        return tuple(str(GtidSet({source: rows})) for source, rows in sorted(left.parts.items()))
    return gtid.missing(history, other)


def distance(ahead: str, behind: str) -> int:
    """Return the number of transactions that are in `ahead` and not in `behind`."""
    if is_set(ahead, behind):
        return len(GtidSet.parse(ahead) - GtidSet.parse(behind))
    return gtid.distance(ahead, behind)


def skips_writes(position: str, earlier: str) -> bool:
    """Return whether the sequence numbers jumped between two positions. Such a jump marks a gap."""
    return not is_set(position, earlier) and gtid.distance(position, earlier) >= gtid.GAP


def joined(texts: Iterable[str]) -> str:
    """Combine positions, such as a node's applied and received ones, into one position without spaces."""
    all_texts = tuple(texts)
    if is_set(*all_texts):
        return union(map(GtidSet.parse, all_texts)).compact()
    return gtid.furthest(all_texts)


def furthest(texts: Iterable[str]) -> str:
    """Return the first position that includes all others, or "" if none is given. Raises DivergedError."""
    all_texts = tuple(texts)
    if not is_set(*all_texts):
        return gtid.furthest(all_texts)
    whole = union(map(GtidSet.parse, all_texts))
    best = next((text for text in all_texts if whole <= GtidSet.parse(text)), None)
    if best is None:
        raise DivergedError("each of them has transactions that another one lacks")
    return best


def divergence(nodes: Mapping[str, str]) -> tuple[str, ...]:
    """Return one sentence per node that says what the node lacks, or () if some node has all transactions."""
    try:
        furthest(nodes.values())
    except DivergedError:
        whole = joined(nodes.values())
        return tuple(f"{name} lacks {', '.join(missing(whole, text))}" for name, text in nodes.items())
    return ()


def reaches(position: str, goal: str) -> bool:
    """Return whether a position is at least as far as another one."""
    return as_set(goal) <= as_set(position) if is_set(position, goal) else gtid.reaches(position, goal)


def merged(position: str, other: str) -> str:
    """Return the position of a server with the transactions of both positions."""
    return (
        (as_set(position) | as_set(other)).compact() if is_set(position, other) else gtid.merged(position, other)
    )


def in_domain(text: str, domain: int) -> str:
    """Return the replicated part of a position or a history. For MySQL, that is the whole set, without spaces.

    `domain` is the GTID domain of replicated transactions. Local transactions of a MariaDB node use another
    domain.
    """
    return as_set(text).compact() if is_set(text) else gtid.in_domain(text, domain)


def as_set(text: str) -> GtidSet:
    """Return a text as a set; the empty set for a MariaDB position."""
    return GtidSet.parse(text if is_set(text) else "")


def is_lost(goal: str, usable: Iterable[str], reported: Iterable[str]) -> bool:
    """Return whether the database has continued without some of the transactions up to `goal`.

    The caller has already found that no node can send the changes after `goal`. MariaDB reuses sequence numbers,
    so a node that has nevertheless reached `goal` has different transactions under those numbers. For MySQL,
    transactions are lost if no node has all of `goal`, but a usable node has later ones.

    Args:
        usable: The positions of the nodes that are up to date.
        reported: The positions of all nodes.
    """
    nodes = tuple(reported)
    if not is_set(goal, *nodes):
        return any(reaches(each, goal) for each in usable)
    return not any(reaches(each, goal) for each in nodes) and any(not reaches(goal, each) for each in usable)
