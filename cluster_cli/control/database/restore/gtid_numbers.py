"""Choose the transaction numbers of a restored database. They must be higher than any number used before.

MariaDB numbers its transactions with a counter, so the restore only has to set that counter. MySQL instead keeps
the set of numbers that it has executed. So the restore adds a range of more than a million numbers to that set,
and MySQL skips those numbers.
"""

from collections.abc import Iterable
from contextlib import suppress

from cluster_node.mariadb.gtid import parse_one
from cluster_node.mysql.gtid_sets import GtidSet, union

MILLION = 1_000_000


def next_free_number(highest: int) -> int:
    """Return a multiple of a million that is at least one million larger than `highest`."""
    return (highest // MILLION + 2) * MILLION


def sequence_numbers(position: str, domain: int) -> list[int]:
    """Return a domain's sequence numbers from a MariaDB GTID position. Invalid parts are ignored."""
    gtids = []
    for part in position.split(","):
        with suppress(ValueError):
            gtids.append(parse_one(part))
    return [gtid.sequence for gtid in gtids if gtid.domain == domain]


def used_range(sets: Iterable[str]) -> GtidSet:
    """Return the GTIDs that a restored MySQL database must not use again, given the GTID sets that were in use.

    For each source UUID, the range goes from 1 to at least a million beyond the highest used number.
    """
    combined = union(map(GtidSet.parse, sets))
    return GtidSet(
        {source: ((1, next_free_number(intervals[-1][1])),) for source, intervals in combined.parts.items()}
    )
