"""Choose transaction numbers for a restored database that are higher than all numbers that were ever used.

MariaDB numbers transactions in sequence, so its next number is simply set. MySQL tracks sets of numbers, so a
range of more than a million numbers is marked as executed, and the server skips that range.
"""

from collections.abc import Iterable
from contextlib import suppress

from cluster_node.mariadb.gtid import parse_one
from cluster_node.mysql.gtid_sets import GtidSet, union

MILLION = 1_000_000


def next_free_number(most: int) -> int:
    """Return a multiple of a million that is at least one million larger than `most`."""
    return (most // MILLION + 2) * MILLION


def sequences(position: str, domain: int) -> list[int]:
    """Return the sequence numbers of a domain in a MariaDB GTID position. Invalid parts are ignored."""
    gtids = []
    for word in position.split(","):
        with suppress(ValueError):
            gtids.append(parse_one(word))
    return [gtid.sequence for gtid in gtids if gtid.domain == domain]


def used_range(sets: Iterable[str]) -> GtidSet:
    """Return the GTIDs that a restored MySQL database must not use again, given the GTID sets that were in use.

    For each source UUID, the range goes from 1 to at least a million beyond the highest used number.
    """
    whole = union(map(GtidSet.parse, sets))
    return GtidSet({source: ((1, next_free_number(rows[-1][1])),) for source, rows in whole.parts.items()})
