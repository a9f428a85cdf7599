"""Shorten TILT mode, the pause that Sentinel takes after it was blocked, for example by a busy disk."""

from contextlib import suppress

from cluster_node.redis.connection import AnswerError, Connection
from cluster_node.redis.settings import SENTINEL_PORT, Settings

# This is longer than the time after which a server counts as down, so that Sentinel hears from all servers before
# it acts again.
TILT_MILLISECONDS = 4000


def shorten_tilt(settings: Settings) -> None:
    """Make this node's Sentinel leave TILT mode after four seconds. The default is 30 s, with no failovers.

    The setting cannot be put in Sentinel's configuration file. Redis 6 does not have it, so an error is ignored.
    """
    with Connection(settings.login, settings.address, SENTINEL_PORT) as sentinel, suppress(AnswerError):
        sentinel.call("SENTINEL", "DEBUG", "tilt-period", TILT_MILLISECONDS)
