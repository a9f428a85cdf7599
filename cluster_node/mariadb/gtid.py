"""Compare MariaDB's GTID positions.

A position has the format "DOMAIN-SERVER-SEQUENCE,...", and names the last transaction of each domain. A history
(gtid_binlog_state) names the last transaction of each server in each domain. See MariaDB's documentation, "Global
Transaction ID".
"""

from collections.abc import Iterable, Mapping
from typing import NamedTuple

# A jump of at least this size in the sequence numbers means that writes are missing (see galera/numbering.py).
GAP = 10**9


class Gtid(NamedTuple):
    """The id of one transaction."""

    domain: int
    server: int
    sequence: int

    def __str__(self) -> str:
        """Return the GTID in the server's notation, "DOMAIN-SERVER-SEQUENCE"."""
        return f"{self.domain}-{self.server}-{self.sequence}"


LastSequences = Mapping[tuple[int, int], int]  # (domain, server) -> last sequence number


def parse(text: str) -> tuple[Gtid, ...]:
    """Return the GTIDs in a position or a history. Raises ValueError if the text is neither."""
    return tuple(parse_one(item) for item in text.replace("\n", "").split(",") if item.strip())


def parse_one(text: str) -> Gtid:
    """Parse a single GTID."""
    parts = text.strip().split("-")
    if len(parts) != 3 or not all(part.isdigit() for part in parts):
        raise ValueError(f"not a GTID: {text!r}")
    return Gtid(*map(int, parts))


def last_by_server(history: str) -> LastSequences:
    """Return a history's last sequence number for each domain and server."""
    last: dict[tuple[int, int], int] = {}
    for gtid in parse(history):
        key = (gtid.domain, gtid.server)
        last[key] = max(gtid.sequence, last.get(key, 0))
    return last


def in_domain(text: str, domain: int) -> str:
    """Return the part of a position or a history that belongs to a domain."""
    return ",".join(str(gtid) for gtid in parse(text) if gtid.domain == domain)


def outside_domain(text: str, domain: int) -> str:
    """Return the part of a position or a history that does not belong to `domain`."""
    return ",".join(str(gtid) for gtid in parse(text) if gtid.domain != domain)


def contains(history: str, position: str) -> bool:
    """Return whether a history (gtid_binlog_state) includes everything up to this position."""
    last = last_by_server(history)
    return all(last.get((gtid.domain, gtid.server), 0) >= gtid.sequence for gtid in parse(position))


def missing_ranges(history: str, other: str) -> tuple[str, ...]:
    """Return the transactions that are in `history` and not in `other`, as ranges such as "1-11-8 to 1-11-9".

    A range starts after the last sequence number that both histories have, because all servers of a domain share
    one series of numbers.
    """
    ours, theirs, ranges = last_by_server(history), last_by_server(other), []
    common = {domain: 0 for domain, _ in ours}
    for (domain, server), last in ours.items():
        if theirs.get((domain, server), 0) >= last:
            common[domain] = max(common[domain], last)
    for (domain, server), last in sorted(ours.items()):
        their_last = theirs.get((domain, server), 0)
        first = (max(their_last, common[domain]) if common[domain] < last else their_last) + 1
        if first <= last:
            begin, end = Gtid(domain, server, first), Gtid(domain, server, last)
            ranges.append(str(end) if first == last else f"{begin} to {end}")
    return tuple(ranges)


def last_sequences(position: str) -> dict[int, int]:
    """Return the last sequence number of each domain."""
    last: dict[int, int] = {}
    for gtid in parse(position):
        last[gtid.domain] = max(gtid.sequence, last.get(gtid.domain, 0))
    return last


def distance(ahead: str, behind: str) -> int:
    """Return how many more transactions `ahead` has than `behind`. Skip domains in which `ahead` has fewer."""
    reached = last_sequences(behind)
    return sum(max(0, last - reached.get(domain, 0)) for domain, last in last_sequences(ahead).items())


def reaches(position: str, goal: str) -> bool:
    """Return whether `position` is at least as far as `goal` in every domain of `goal`."""
    return distance(goal, position) == 0


def merge(position: str, other: str) -> str:
    """Merge two positions, keeping the later transaction in each domain."""
    latest: dict[int, Gtid] = {}
    for gtid in (*parse(position), *parse(other)):
        if gtid.domain not in latest or gtid.sequence > latest[gtid.domain].sequence:
            latest[gtid.domain] = gtid
    return ",".join(str(gtid) for _, gtid in sorted(latest.items()))


def most_advanced(positions: Iterable[str]) -> str:
    """Return the most advanced position, or "" if none is given. In a tie, return the first one."""
    best = ""
    for position in positions:
        if distance(position, best) > 0:
            best = position
    return best


def history_until(history: str, position: str) -> tuple[str, ...]:
    """Return the part of a history that certainly existed at a position.

    The last items of the result are the GTIDs of `position`. Any other server that wrote after the position is
    omitted, because the history does not show which of that server's transactions existed at the position.
    """
    by_domain = {gtid.domain: gtid for gtid in parse(position)}
    earlier = [
        gtid
        for gtid in parse(history)
        if gtid.domain in by_domain and gtid.sequence < by_domain[gtid.domain].sequence
    ]
    others = [gtid for gtid in earlier if gtid.server != by_domain[gtid.domain].server]
    return tuple(str(gtid) for gtid in [*others, *by_domain.values()])


def has_all_after(log_start: str, first_gtid: str, position: str) -> bool:
    """Return whether binary logs have all transactions after a position.

    Args:
        log_start: The position at the start of the oldest log. Empty if the log records none (on a cloned node).
        first_gtid: The first transaction in that log. Empty if there is none.
    """
    reached = last_sequences(position)
    if log_start:
        return all(
            reached.get(domain, 0) >= last
            for domain, last in last_sequences(log_start).items()
            if domain in reached
        )
    return all(
        reached.get(domain, 0) >= last - 1
        for domain, last in last_sequences(first_gtid).items()
        if domain in reached
    )
