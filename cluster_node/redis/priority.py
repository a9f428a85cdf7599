"""Set `replica-priority`, which tells the Sentinels whether they may promote this node's server.

Sentinel accepts a replica that has not synchronized since its start, even an empty one. The former primary would
then replace its own data with that replica's. So a replica starts with priority 0, and gets a higher one after
its first synchronization. With two sites, the replicas at the site without the primary keep priority 0.

If all servers have stopped and the primary does not return, no replica can synchronize. The replicas with data on
disk then become candidates, as a last resort.
"""

import math
import time
from contextlib import suppress
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.base.site_permit import seconds_since_boot
from cluster_node.redis.connection import Connection, UnreachableError
from cluster_node.redis.sentinels import query_all, read_primary_fields
from cluster_node.redis.servers import ServerState, query_server, read_state
from cluster_node.redis.settings import Settings
from cluster_node.redis.state_files import NEVER_PROMOTE, PRIORITY, data_files

# Sentinel promotes the replica with the lowest priority above 0.
PREFERRED_PRIORITY, DEFAULT_PRIORITY, LAST_RESORT_PRIORITY = 1, 100, 200
# A switchover gives a replica the preferred priority for a short time. If the replica still has that priority
# after this time, the switchover was interrupted, so the priority is reset.
PREFERRED_SECONDS = 60.0
CURRENT_MARKER = "last-current"  # the file's time is when the server last was the primary or a connected replica
PERIOD = 5.0  # between two updates of the marker, and between two checks whether the primary is lost
RETURN_SECONDS = 30.0  # after a restart of all servers, the primary has this long to return
# A replica is outdated if the primary ran this much longer than the marker says. The margin is needed because a
# power failure loses the last updates of the marker.
OUTDATED_SECONDS = 60.0


class Priority:
    """Keeps the priority of this node's server up to date.

    Attributes:
        not_preferred_at: When the server last had a priority other than the preferred one.
        marked_at: When the marker was last updated.
        judged_at: When `is_candidate` was last determined.
        is_candidate: Whether the server may be promoted as a last resort.
    """

    def __init__(self, settings: Settings) -> None:
        self.settings, self.not_preferred_at = settings, seconds_since_boot()
        self.marked_at = self.judged_at = -math.inf
        self.is_candidate = False

    def check(self, server: Connection) -> None:
        """Set the priority of the server, unless a command is promoting the server right now."""
        state = read_state(server)
        wanted, current = self.choose(server, state), int(server.call("CONFIG", "GET", PRIORITY)[1])
        if current != PREFERRED_PRIORITY:
            self.not_preferred_at = seconds_since_boot()
        is_being_promoted = (
            current == PREFERRED_PRIORITY and seconds_since_boot() - self.not_preferred_at < PREFERRED_SECONDS
        )
        if current != wanted and not is_being_promoted:
            server.call("CONFIG", "SET", PRIORITY, wanted)
            print(f"{PRIORITY} is now {wanted}", flush=True)
        if (state.linked or not state.follows) and seconds_since_boot() - self.marked_at >= PERIOD:
            self.marked_at = seconds_since_boot()
            with suppress(OSError):  # a full disk must not stop the other checks
                Path(self.settings.state, CURRENT_MARKER).touch()

    def choose(self, server: Connection, state: ServerState) -> int:
        """Return the priority that the server should have."""
        if not self.settings.is_at_own_site(state.follows or self.settings.address):
            return NEVER_PROMOTE
        if state.synced or not state.follows:
            self.is_candidate = False
            return DEFAULT_PRIORITY
        if seconds_since_boot() - self.judged_at >= PERIOD:
            uptime = int(server.info("server")["uptime_in_seconds"])
            self.is_candidate = is_last_resort(self.settings, state.follows, uptime)
            self.judged_at = seconds_since_boot()
        return LAST_RESORT_PRIORITY if self.is_candidate else NEVER_PROMOTE


def is_last_resort(settings: Settings, primary: str, uptime: float) -> bool:
    """Return whether the data that this replica loaded from disk `uptime` seconds ago is the best that is left."""
    marker = Path(settings.state, CURRENT_MARKER)
    if uptime < RETURN_SECONDS or not marker.exists() or not data_files(settings.state):
        return False
    stopped_seconds = max(uptime, time.time() - marker.stat().st_mtime - OUTDATED_SECONDS)
    return (
        is_silent_for(settings, stopped_seconds)
        and not is_running(settings, primary)
        and not any(state.synced for state in query_servers(settings).values())
    )


def is_silent_for(settings: Settings, seconds: float) -> bool:
    """Return whether the Sentinels have waited for the primary, and none has heard from it within `seconds`.

    A Sentinel that has not heard from the primary since its start reports no run ID, and counts from then.
    """
    rows = query_all(settings.sentinels, lambda address: read_primary_fields(settings, address)).values()
    return len(rows) >= settings.quorum and all(
        int(row["last-ok-ping-reply"]) / 1000 >= (seconds if row["runid"] else RETURN_SECONDS) for row in rows
    )


def is_running(settings: Settings, address: str) -> bool:
    """Return whether a server accepts connections. A server that hangs does, and it still has its data."""
    try:
        query_server(settings, address)
    except (OSError, RefusedError) as error:
        return not isinstance(error, ConnectionRefusedError | UnreachableError)
    return True


def query_servers(settings: Settings) -> dict[str, ServerState]:
    """Return the state of each server that responds, by node."""
    return query_all(settings.servers, lambda address: query_server(settings, address))
