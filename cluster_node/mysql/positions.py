"""Compare which transactions database nodes have. The functions work for both MariaDB and MySQL.

MariaDB reports positions and histories (mariadb/gtid.py). MySQL reports GTID sets (gtid_sets.py), which are
recognised by their colons. Of two MariaDB positions, one always includes the other. Two MySQL sets can each have
transactions that the other lacks.
"""

from collections.abc import Iterable, Mapping

from cluster_node.mariadb import gtid
from cluster_node.mysql.gtid_sets import GtidSet, union


class DivergedError(ValueError):
    """No node has all the transactions that the other nodes have."""


def is_gtid_set(*texts: str) -> bool:
    """Return whether any of the texts is a MySQL GTID set."""
    return any(":" in text for text in texts)


def contains(history: str, position: str) -> bool:
    """Return whether a history (for MySQL, a set) includes everything up to this position."""
    if is_gtid_set(history, position):
        return to_gtid_set(position) <= to_gtid_set(history)
    return gtid.contains(history, position)


def missing_transactions(history: str, other: str) -> tuple[str, ...]:
    """Return the transactions that are in `history` and not in `other`, grouped by their source server."""
    if is_gtid_set(history, other):
        difference = GtidSet.parse(history) - GtidSet.parse(other)
        return tuple(str(GtidSet({source: intervals})) for source, intervals in sorted(difference.parts.items()))
    return gtid.missing_ranges(history, other)


def distance(ahead: str, behind: str) -> int:
    """Return the number of transactions that are in `ahead` and not in `behind`."""
    if is_gtid_set(ahead, behind):
        return len(GtidSet.parse(ahead) - GtidSet.parse(behind))
    return gtid.distance(ahead, behind)


def skips_writes(position: str, earlier: str) -> bool:
    """Return whether the sequence numbers jumped between two positions. A jump means that writes are missing."""
    return not is_gtid_set(position, earlier) and gtid.distance(position, earlier) >= gtid.GAP


def combine(texts: Iterable[str]) -> str:
    """Combine positions, such as a node's applied and received positions, into one without spaces."""
    all_texts = tuple(texts)
    if is_gtid_set(*all_texts):
        return union(map(GtidSet.parse, all_texts)).compact()
    return gtid.most_advanced(all_texts)


def most_advanced(texts: Iterable[str]) -> str:
    """Return the first position that includes all others, or "" if none is given. Raises DivergedError."""
    all_texts = tuple(texts)
    if not is_gtid_set(*all_texts):
        return gtid.most_advanced(all_texts)
    combined = union(map(GtidSet.parse, all_texts))
    best = next((text for text in all_texts if combined <= GtidSet.parse(text)), None)
    if best is None:
        raise DivergedError("each node lacks transactions that another node has")
    return best


def describe_divergence(nodes: Mapping[str, str]) -> tuple[str, ...]:
    """Return a message for each node, with the transactions that the node lacks.

    Return () if at least one node has the transactions of all nodes.
    """
    try:
        most_advanced(nodes.values())
    except DivergedError:
        combined = combine(nodes.values())
        return tuple(
            f"{name} lacks {', '.join(missing_transactions(combined, text))}" for name, text in nodes.items()
        )
    return ()


def reaches(position: str, goal: str) -> bool:
    """Return whether `position` is at least as far as `goal`."""
    return (
        to_gtid_set(goal) <= to_gtid_set(position) if is_gtid_set(position, goal) else gtid.reaches(position, goal)
    )


def merge(position: str, other: str) -> str:
    """Return the position that a server would have if it had the transactions of both positions."""
    return (
        (to_gtid_set(position) | to_gtid_set(other)).compact()
        if is_gtid_set(position, other)
        else gtid.merge(position, other)
    )


def in_domain(text: str, domain: int) -> str:
    """Return the replicated part of a position or a history. For MySQL, that is the whole set, without spaces.

    `domain` is the GTID domain of replicated transactions. Local transactions of a MariaDB node use another
    domain.
    """
    return to_gtid_set(text).compact() if is_gtid_set(text) else gtid.in_domain(text, domain)


def to_gtid_set(text: str) -> GtidSet:
    """Parse a GTID set. Return the empty set if the text is a MariaDB position."""
    return GtidSet.parse(text if is_gtid_set(text) else "")


def is_lost(goal: str, usable: Iterable[str], reported: Iterable[str]) -> bool:
    """Return whether the database has lost some transactions up to the position `goal`, and went on without them.

    Call this only if no node can send the changes after `goal`.

    For MariaDB, the result is true if a usable node has reached `goal`, although it cannot send the changes after
    `goal`. Such a node must have reused the sequence numbers for different transactions. For MySQL, the result is
    true if no node has all transactions of `goal`, but a usable node has transactions that are not in `goal`.

    Args:
        usable: The positions of the nodes that are up to date.
        reported: The positions of all nodes.
    """
    nodes = tuple(reported)
    if not is_gtid_set(goal, *nodes):
        return any(reaches(position, goal) for position in usable)
    return not any(reaches(position, goal) for position in nodes) and any(
        not reaches(goal, position) for position in usable
    )
