"""Plan the successors of a certificate, which are signed in advance and which the node installs by itself.

Each successor takes over when its predecessor has a third of its lifetime left. See docs/adr/0066.
"""

from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta

from cluster_cli.contract.successors import reach
from cluster_cli.security.certificates.authority import Authority, expiry_time

RESERVE = 1.25  # a run signs more successors than are needed, so that the next runs have nothing to change
TOLERANCE = timedelta(seconds=2)


def start_times(
    issuing: Authority, expires: datetime, life: timedelta, unattended: timedelta, now: datetime
) -> Iterator[datetime]:
    """Yield the time from which each successor is used, for a certificate that expires at `expires`."""
    goal = expiry_time(issuing, now, RESERVE * reach(life, unattended))
    while expires < goal:
        start = (expires - life / 3).replace(microsecond=0)
        yield start
        expires = expiry_time(issuing, start, life)


def refill_reason(
    issuing: Authority,
    expires: datetime,
    starts: Sequence[datetime],
    life: timedelta,
    unattended: timedelta,
    now: datetime,
) -> str:
    """Return why a certificate needs new successors, or "" if those that begin at `starts` are right."""
    if starts and starts[-1] + life / 3 > now + RESERVE * reach(life, unattended) + TOLERANCE:
        return "its successors reach further than `certificates.unattended` allows"
    for start in starts:
        if start > expires - life / 3 + TOLERANCE:
            return "one of its successors is missing"
        expires = expiry_time(issuing, start, life)
    if expires < expiry_time(issuing, now, reach(life, unattended)):
        return "its successors run out too early" if starts else "it has no successors"
    return ""
