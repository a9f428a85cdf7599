"""Make a replica the primary without losing a write.

With Sentinel alone, the old primary would accept writes until the replica has taken over, and then lose them.
This module therefore pauses writes during the switchover, until the old primary is a replica of the new primary.
"""

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress

from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for
from cluster_node.redis.connection import AnswerError, Connection
from cluster_node.redis.conversion import save_for_other_engine
from cluster_node.redis.kept_data import delete_links
from cluster_node.redis.priority import DEFAULT_PRIORITY, PREFERRED_PRIORITY
from cluster_node.redis.sentinels import primary, query_all
from cluster_node.redis.servers import ServerState, query_server
from cluster_node.redis.settings import SENTINEL_PORT, Settings
from cluster_node.redis.state_files import PRIORITY

PAUSE_SECONDS = 10  # the primary accepts writes again after this time, even if this program hangs or dies
CATCH_UP_SECONDS, TAKE_OVER_SECONDS = 3.0, 6.0
NOTICE_SECONDS = 15.0  # must exceed the 10-second interval at which Sentinel reads replica priorities
PERIOD = 0.05


def hand_over(settings: Settings) -> None:
    """Prepare this node's server for shutdown. If the server has a suitable replica, promote that replica."""
    with suppress(RefusedError, OSError):
        if query_server(settings, settings.address).replicas:
            promoted = switch_over(settings)
            delete_links(settings)
            # If the server restarted before the Sentinels noticed the promotion, it would be a second primary.
            wait_for(lambda: primary(settings) == promoted, NOTICE_SECONDS, "")
    with suppress(RefusedError, OSError):
        save_for_other_engine(settings)


def switch_over(settings: Settings, new_primary: str = "") -> str:
    """Promote the replica at the address `new_primary`, and return the address of the promoted replica.

    If `new_primary` is empty, Sentinel chooses the most suitable replica. Raises RefusedError if the switchover
    fails. Even then, a failover that Sentinel has already begun may still complete.
    """
    old_primary = primary(settings)
    candidates = connected_replicas(settings, old_primary)
    if not candidates:
        raise RefusedError(f"{old_primary or 'the cache'} has no connected replica")
    if new_primary and new_primary not in candidates.values():
        raise RefusedError(f"{new_primary} is not a connected replica of {old_primary}")
    if not new_primary:
        wait_until_promotable(settings, candidates)
    with prefer_replica(settings, new_primary), pause_writes(settings, old_primary):
        wait_for_offset(settings, query_server(settings, old_primary).offset, candidates)
        start_failover(settings, old_primary)
        promoted_address = wait_for_promotion(settings, candidates)
        call_server(settings, old_primary, "REPLICAOF", promoted_address, settings.port)
        call_server(settings, old_primary, "CONFIG", "REWRITE")  # keeps the old primary a replica after a restart
        # clients reconnect to the new primary
        call_server(settings, old_primary, "CLIENT", "KILL", "TYPE", "normal")
    return promoted_address


def call_server(settings: Settings, address: str, *args: object) -> None:
    """Execute a command on a server. Use a new connection, because a failover closes existing connections."""
    with Connection(settings.login, address, settings.port) as connection:
        connection.call(*args)


def connected_replicas(settings: Settings, old_primary: str) -> dict[str, str]:
    """Return the addresses of a primary's connected replicas, by node."""
    others = {node: address for node, address in settings.servers.items() if address != old_primary}
    servers = query_all(others, lambda address: query_server(settings, address))
    return {node: others[node] for node, state in servers.items() if state.follows == old_primary and state.linked}


@contextmanager
def prefer_replica(
    settings: Settings, new_primary: str, stop_waiting: Callable[[], bool] = lambda: False
) -> Iterator[None]:
    """Make Sentinel prefer the replica at `new_primary` in a `with` block. Do nothing if the address is empty.

    The block begins when all Sentinels know of the preference, or when `stop_waiting` returns true.
    """
    if not new_primary:
        yield
        return
    call_server(settings, new_primary, "CONFIG", "SET", PRIORITY, PREFERRED_PRIORITY)
    try:
        wait_for(
            lambda: sentinels_know_priority(settings, new_primary) or stop_waiting(),
            NOTICE_SECONDS,
            "not all Sentinels have noticed the replica's new priority",
        )
        yield
    finally:
        call_server(settings, new_primary, "CONFIG", "SET", PRIORITY, DEFAULT_PRIORITY)


def sentinels_know_priority(settings: Settings, new_primary: str) -> bool:
    """Return whether all running Sentinels know that a replica is preferred."""
    return {row.get(new_primary) for row in known_priorities(settings)} == {PREFERRED_PRIORITY}


def wait_until_promotable(settings: Settings, candidates: Mapping[str, str]) -> None:
    """Wait until the Sentinels would promote a candidate. They can be 10 s late to see that it has synchronized.

    After the time limit, return anyway: the Sentinel that is asked for the failover might be up to date.
    """
    addresses = [address for address in candidates.values() if settings.is_at_own_site(address)]
    with suppress(RefusedError):
        wait_for(
            lambda: not addresses or all(any(map(row.get, addresses)) for row in known_priorities(settings)),
            NOTICE_SECONDS,
            "",
        )


def known_priorities(settings: Settings) -> list[dict[str, int]]:
    """Return, for each running Sentinel, the priority of each replica by address."""

    def priorities(address: str) -> dict[str, int]:
        with Connection(settings.login, address, SENTINEL_PORT) as sentinel:
            rows = sentinel.call("SENTINEL", "REPLICAS", settings.cache)
        replicas = [dict(zip(row[::2], row[1::2], strict=True)) for row in rows]
        return {row["ip"]: int(row["slave-priority"]) for row in replicas}

    return list(query_all(settings.sentinels, priorities).values())


@contextmanager
def pause_writes(settings: Settings, address: str) -> Iterator[None]:
    """Pause client writes on a server until the `with` block ends."""
    call_server(settings, address, "CLIENT", "PAUSE", PAUSE_SECONDS * 1000, "WRITE")
    try:
        yield
    finally:
        call_server(settings, address, "CLIENT", "UNPAUSE")


def wait_for_offset(settings: Settings, offset: int, candidates: Mapping[str, str]) -> None:
    """Wait until the replicas have all writes up to `offset`. A replica that does not respond counts as behind."""

    def is_any_behind() -> bool:
        servers = query_all(candidates, lambda address: query_server(settings, address)).values()
        return len(servers) < len(candidates) or any(state.offset < offset for state in servers)

    wait_for(
        lambda: not is_any_behind(),
        CATCH_UP_SECONDS,
        "a replica has not received all writes within the time limit",
        PERIOD,
    )


def start_failover(settings: Settings, old_primary: str) -> None:
    """Ask a Sentinel to start a failover.

    The Sentinel on the primary's node is tried last, because that node may be shutting down.
    """
    refusal = "no Sentinel answers"
    for address in sorted(settings.sentinels.values(), key=lambda candidate: candidate == old_primary):
        try:
            with Connection(settings.login, address, SENTINEL_PORT) as sentinel:
                sentinel.call("SENTINEL", "FAILOVER", settings.cache)
                return
        except AnswerError as error:
            refusal = str(error)
        except OSError:
            continue
    raise RefusedError(f"Sentinel did not begin a failover: {refusal}")


def wait_for_promotion(settings: Settings, candidates: Mapping[str, str]) -> str:
    """Wait until one of the replicas has become the primary, and return its address."""
    primaries: list[str] = []

    def has_primary() -> bool:
        states: dict[str, ServerState] = query_all(candidates, lambda address: query_server(settings, address))
        primaries.extend(candidates[node] for node, state in states.items() if not state.follows)
        return bool(primaries)

    wait_for(has_primary, TAKE_OVER_SECONDS, "no replica has become the primary in time", PERIOD)
    return primaries[0]
