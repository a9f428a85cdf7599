"""Set Sentinel's TILT period and ping period, which cannot be set in its configuration file."""

from contextlib import suppress

from cluster_node.redis.connection import AnswerError, Connection
from cluster_node.redis.settings import SENTINEL_PORT, Settings

# After Sentinel was blocked, for example by a busy disk, it enters TILT mode and starts no failover for this long.
# The default is 30 s. The pause lets Sentinel hear from all servers before it acts again. Four seconds is enough
# for that, because a server that stays silent for four seconds counts as down anyway.
TILT_MILLISECONDS = 4000
# Sentinel measures a server's downtime from the first unanswered ping, so a longer ping period delays a failover.
# The default is 1 s. But a period much shorter than 500 ms would prevent failovers. Sentinel promotes a replica
# only if the replica has reported its state within the last five ping periods, and Sentinel asks for that state
# only once a second.
PING_MILLISECONDS = 500


def set_sentinel_timing(settings: Settings) -> None:
    """Set the periods of this node's Sentinel. Redis 6 does not have these settings, so an error is ignored."""
    with Connection(settings.login, settings.address, SENTINEL_PORT) as sentinel, suppress(AnswerError):
        sentinel.call("SENTINEL", "DEBUG", "tilt-period", TILT_MILLISECONDS, "ping-period", PING_MILLISECONDS)
