"""Set the periods of Sentinel that its configuration file cannot contain."""

from contextlib import suppress

from cluster_node.redis.connection import AnswerError, Connection
from cluster_node.redis.settings import SENTINEL_PORT, Settings

# Sentinel starts no failover in TILT mode, which it enters after it was blocked, for example by a busy disk. The
# default is 30 s. Four seconds are still longer than the time after which a server counts as down, so Sentinel
# hears from all servers before it acts again.
TILT_MILLISECONDS = 4000
# A server's silence counts from the first ping that it does not answer, so this period delays a failover. The
# default is 1 s. It must not be much shorter: Sentinel promotes only a replica that sent its state within five
# periods, and asks for the state once a second.
PING_MILLISECONDS = 500


def set_sentinel_timing(settings: Settings) -> None:
    """Set the periods of this node's Sentinel. Redis 6 does not have these settings, so an error is ignored."""
    with Connection(settings.login, settings.address, SENTINEL_PORT) as sentinel, suppress(AnswerError):
        sentinel.call("SENTINEL", "DEBUG", "tilt-period", TILT_MILLISECONDS, "ping-period", PING_MILLISECONDS)
