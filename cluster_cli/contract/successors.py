"""How far ahead the successors of certificates are signed, and when their end is reported."""

from datetime import timedelta
from typing import TYPE_CHECKING

if TYPE_CHECKING:  # the role's action imports this module, and pydantic loads slowly
    from cluster_cli.topology.model import Topology

MAX_NEEDED = 80  # with a very short lifetime, this number limits how far ahead the successors reach
MAX_NOTICE = timedelta(days=60)


def reach(life: timedelta, unattended: timedelta) -> timedelta:
    """Return how far into the future the successors must reach after a run."""
    return min(unattended, MAX_NEEDED * life * 2 / 3)


def notice_seconds(topology: "Topology") -> int:
    """Return how long before the last successor expires a warning begins."""
    settings = topology.certificates
    ahead = reach(timedelta(milliseconds=settings.life), timedelta(milliseconds=settings.unattended))
    return int(min(MAX_NOTICE, ahead / 4).total_seconds())
