"""Make the replica of this node the primary, although the primary at the other site cannot hand over."""

from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for
from cluster_node.redis.connection import Connection
from cluster_node.redis.sentinels import on_all
from cluster_node.redis.servers import server
from cluster_node.redis.settings import SENTINEL_PORT, Settings
from cluster_node.redis.site_guard import LEASE_SECONDS, PERIOD
from cluster_node.redis.switchover import call, preferred, promoted, start_failover

# Add a margin: the old primary sees its lease end only in its next check, and slow Sentinels can delay that check.
SILENT_SECONDS = LEASE_SECONDS + 5


def take_over(settings: Settings) -> None:
    """Wait until the lease of the old primary has ended, then promote this replica. Raises RefusedError."""
    if not (old := server(settings, settings.address).follows):
        return
    why = f"no majority of the Sentinels reports that {old} is down"
    wait_for(lambda: has_lease_ended(settings), 2 * SILENT_SECONDS, why, PERIOD / 2)
    with preferred(settings, settings.address):
        promote(settings, old)
    # The primary takes writes only if it has a replica, so point the other servers of this site at it now.
    # Sentinel would first wait for the replicas at the lost site.
    others = {address: address for address in settings.site if address != settings.address}
    on_all(others, lambda address: call(settings, address, "REPLICAOF", settings.address, settings.port))


def promote(settings: Settings, old: str) -> None:
    """Request a failover and wait for it. Ignore a refusal if this server becomes the primary anyway."""
    refusal = None
    try:
        if server(settings, settings.address).follows:
            start_failover(settings, old)
    except RefusedError as error:
        refusal = error
    try:
        promoted(settings, {"": settings.address})
    except RefusedError as error:
        raise (refusal or error) from None


def has_lease_ended(settings: Settings) -> bool:
    """Return whether a majority of the Sentinels has had no answer from the primary for long enough."""

    def silent_seconds(address: str) -> float:
        with Connection(settings.login, address, SENTINEL_PORT) as sentinel:
            row = sentinel.call("SENTINEL", "MASTER", settings.cache)
        return int(dict(zip(row[::2], row[1::2], strict=True))["last-ok-ping-reply"]) / 1000

    answers = on_all(settings.sentinels, silent_seconds).values()
    return sum(seconds >= SILENT_SECONDS for seconds in answers) >= settings.quorum
