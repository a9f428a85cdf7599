"""Compare GTID positions of MariaDB.

A position has the format "DOMAIN-SERVER-SEQUENCE,...", and names the last transaction of each domain. A history
(gtid_binlog_state) names the last transaction of each server in each domain. See MariaDB's documentation, "Global
Transaction ID".
"""

from collections.abc import Iterable, Mapping
from typing import NamedTuple

GAP = 10**9  # a jump of the sequence numbers by at least this much marks missing writes (galera/numbering.py)


class Gtid(NamedTuple):
    """One transaction."""

    domain: int
    server: int
    sequence: int

    def __str__(self) -> str:
        """Return the GTID in the server's notation, "DOMAIN-SERVER-SEQUENCE"."""
        return f"{self.domain}-{self.server}-{self.sequence}"


LastSequences = Mapping[tuple[int, int], int]  # (domain, server) -> last sequence


def parse(text: str) -> tuple[Gtid, ...]:
    """Return the transactions in a position or a history. Raises ValueError if it is neither."""
    return tuple(parse_one(word) for word in text.replace("\n", "").split(",") if word.strip())


def parse_one(word: str) -> Gtid:
    """Return a single GTID."""
    parts = word.strip().split("-")
    if len(parts) != 3 or not all(part.isdigit() for part in parts):
        raise ValueError(f"not a GTID: {word!r}")
    return Gtid(*map(int, parts))


def last_by_server(history: str) -> LastSequences:
    """Return the last sequence of a history by domain and server."""
    last: dict[tuple[int, int], int] = {}
    for each in parse(history):
        key = (each.domain, each.server)
        last[key] = max(each.sequence, last.get(key, 0))
    return last


def in_domain(text: str, domain: int) -> str:
    """Return the part of a position or a history that belongs to a domain."""
    return ",".join(str(each) for each in parse(text) if each.domain == domain)


def outside_domain(text: str, domain: int) -> str:
    """Return the part of a position or a history that belongs to all other domains."""
    return ",".join(str(each) for each in parse(text) if each.domain != domain)


def contains(history: str, position: str) -> bool:
    """Return whether a history (gtid_binlog_state) includes everything up to this position."""
    last = last_by_server(history)
    return all(last.get((each.domain, each.server), 0) >= each.sequence for each in parse(position))


def missing(history: str, other: str) -> tuple[str, ...]:
    """Return the transactions that are in `history` and not in `other`, as ranges such as "1-11-8 to 1-11-9".

    All servers of a domain share one series of sequence numbers, so a range starts after the last number that both
    histories have.
    """
    own, theirs, ranges = last_by_server(history), last_by_server(other), []
    common = {domain: 0 for domain, _ in own}
    for (domain, server), last in own.items():
        if theirs.get((domain, server), 0) >= last:
            common[domain] = max(common[domain], last)
    for (domain, server), last in sorted(own.items()):
        before = theirs.get((domain, server), 0)
        first = (max(before, common[domain]) if common[domain] < last else before) + 1
        if first <= last:
            begin, end = Gtid(domain, server, first), Gtid(domain, server, last)
            ranges.append(str(end) if first == last else f"{begin} to {end}")
    return tuple(ranges)


def last_sequences(position: str) -> dict[int, int]:
    """Return the last sequence of each domain."""
    last: dict[int, int] = {}
    for each in parse(position):
        last[each.domain] = max(each.sequence, last.get(each.domain, 0))
    return last


def distance(ahead: str, behind: str) -> int:
    """Return how many transactions one position is ahead of another, over all domains; never negative."""
    reached = last_sequences(behind)
    return sum(max(0, last - reached.get(domain, 0)) for domain, last in last_sequences(ahead).items())


def reaches(position: str, goal: str) -> bool:
    """Return whether `position` is at least as far as `goal` in every domain of `goal`."""
    return distance(goal, position) == 0


def merged(position: str, other: str) -> str:
    """Merge two positions, keeping the later transaction in each domain."""
    latest: dict[int, Gtid] = {}
    for each in (*parse(position), *parse(other)):
        if each.domain not in latest or each.sequence > latest[each.domain].sequence:
            latest[each.domain] = each
    return ",".join(str(each) for _, each in sorted(latest.items()))


def furthest(positions: Iterable[str]) -> str:
    """Return the most advanced position: the first one in a tie, and "" if none is given."""
    best = ""
    for each in positions:
        if distance(each, best) > 0:
            best = each
    return best


def history_until(history: str, position: str) -> tuple[str, ...]:
    """Return the part of a history that certainly existed at a position.

    The result ends with the position. A server that wrote transactions after the position is omitted, because the
    history does not show which of its transactions existed at that time.
    """
    at = {each.domain: each for each in parse(position)}
    before = [each for each in parse(history) if each.domain in at and each.sequence < at[each.domain].sequence]
    others = [each for each in before if each.server != at[each.domain].server]
    return tuple(str(each) for each in [*others, *at.values()])


def has_all_after(begins: str, first: str, position: str) -> bool:
    """Return whether binary logs have all transactions after a position.

    Args:
        begins: The position at the start of the oldest log. Empty if the log has none, as on a cloned node.
        first: The first transaction in that log. Empty if there is none.
    """
    reached = last_sequences(position)
    if begins:
        return all(
            reached.get(domain, 0) >= last for domain, last in last_sequences(begins).items() if domain in reached
        )
    return all(
        reached.get(domain, 0) >= last - 1 for domain, last in last_sequences(first).items() if domain in reached
    )
