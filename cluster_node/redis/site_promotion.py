"""Promote this node's replica when the primary at the other site cannot take part in a switchover."""

from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for
from cluster_node.redis.sentinels import query_all, read_primary_fields
from cluster_node.redis.servers import query_server
from cluster_node.redis.settings import Settings
from cluster_node.redis.site_guard import LEASE_SECONDS, PERIOD
from cluster_node.redis.switchover import call_server, prefer_replica, start_failover, wait_for_promotion

# A primary stops accepting writes when its lease expires, which is LEASE_SECONDS after the Sentinels last
# confirmed it (site_guard.py). The primary notices the expiry only at its next check, and slow Sentinels can delay
# that check. So add a margin.
SILENT_SECONDS = LEASE_SECONDS + 5


def take_over(settings: Settings) -> None:
    """Wait until the old primary's lease has expired, then promote this replica. Raises RefusedError."""
    if not (old_primary := query_server(settings, settings.address).follows):
        return
    reason = f"too few Sentinels report that {old_primary} is down; a majority is needed"
    wait_for(lambda: has_lease_expired(settings), 2 * SILENT_SECONDS, reason, PERIOD / 2)
    # The first Sentinel that notices the preference may promote this server at once. The Sentinels then no longer
    # list it as a replica, so waiting for all of them to show its priority would fail.
    with prefer_replica(settings, settings.address, stop_waiting=lambda: is_primary(settings)):
        promote(settings, old_primary)
    # The new primary accepts writes only if it has a replica, so make this site's other servers follow it now.
    # Sentinel would do that too, but only after waiting for the replicas at the lost site.
    others = {address: address for address in settings.site if address != settings.address}
    query_all(others, lambda address: call_server(settings, address, "REPLICAOF", settings.address, settings.port))


def is_primary(settings: Settings) -> bool:
    """Return whether this node's server is a primary."""
    return not query_server(settings, settings.address).follows


def promote(settings: Settings, old_primary: str) -> None:
    """Request a failover and wait for it. Ignore a refusal if this server becomes the primary anyway."""
    refusal = None
    try:
        if not is_primary(settings):
            start_failover(settings, old_primary)
    except RefusedError as error:
        refusal = error
    try:
        wait_for_promotion(settings, {"": settings.address})
    except RefusedError as error:
        raise (refusal or error) from None


def has_lease_expired(settings: Settings) -> bool:
    """Return whether a majority of the Sentinels has had no reply from the primary for long enough."""
    rows = query_all(settings.sentinels, lambda address: read_primary_fields(settings, address)).values()
    return sum(int(row["last-ok-ping-reply"]) / 1000 >= SILENT_SECONDS for row in rows) >= settings.quorum
