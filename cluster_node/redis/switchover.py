"""Make a replica the primary without losing a write.

With Sentinel alone, the old primary would accept writes until the replica has taken over, and then drop them.
Writes are therefore paused during the switchover, and resume only after the old primary follows the new one.
"""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress

from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for
from cluster_node.redis.connection import AnswerError, Connection
from cluster_node.redis.conversion import save_for_other_engine
from cluster_node.redis.sentinels import on_all, primary
from cluster_node.redis.servers import Server, server
from cluster_node.redis.settings import SENTINEL_PORT, Settings

PAUSE_SECONDS = 10  # after this time, the primary answers writes again, whatever happens to this program
CATCH_UP_SECONDS, TAKE_OVER_SECONDS = 3.0, 6.0
NOTICE_SECONDS = 15.0  # Sentinel reads the priorities of replicas every 10 seconds
PERIOD = 0.05
USUAL, PREFERRED, NEVER = 100, 1, 0  # values of replica-priority; Sentinel chooses the lowest above 0


def hand_over(settings: Settings) -> None:
    """Prepare the stop of this node's server: make a replica the primary if there is a suitable one."""
    with suppress(RefusedError, OSError):
        if server(settings, settings.address).replicas:
            switch_over(settings)
    with suppress(RefusedError, OSError):
        save_for_other_engine(settings)


def switch_over(settings: Settings, new: str = "") -> str:
    """Promote the replica at the address `new`, or the most suitable one if `new` is empty. Return its address.

    Raises RefusedError if that fails. A failover that Sentinel has already begun can still complete.
    """
    old = primary(settings)
    ready = replicas(settings, old)
    if not ready:
        raise RefusedError(f"{old or 'the cache'} has no connected replica")
    if new and new not in ready.values():
        raise RefusedError(f"{new} is not a connected replica of {old}")
    with preferred(settings, new), paused(settings, old):
        wait_until_equal(settings, server(settings, old).offset, ready)
        start_failover(settings, old)
        chosen = promoted(settings, ready)
        call(settings, old, "REPLICAOF", chosen, settings.port)
        call(settings, old, "CONFIG", "REWRITE")  # so that it is still a replica after a restart
        call(settings, old, "CLIENT", "KILL", "TYPE", "normal")  # so that clients connect to the new primary
    return chosen


def call(settings: Settings, address: str, *words: object) -> None:
    """Execute a command on a server, over a new connection, because a failover closes existing ones."""
    with Connection(settings.login, address, settings.port) as connection:
        connection.call(*words)


def replicas(settings: Settings, old: str) -> dict[str, str]:
    """Return the addresses of the connected replicas of a primary, by node."""
    others = {node: address for node, address in settings.servers.items() if address != old}
    servers = on_all(others, lambda address: server(settings, address))
    return {node: others[node] for node, each in servers.items() if each.follows == old and each.linked}


@contextmanager
def preferred(settings: Settings, new: str) -> Iterator[None]:
    """Make Sentinel prefer the replica at the address `new` during the block. Do nothing if `new` is empty."""
    if not new:
        yield
        return
    call(settings, new, "CONFIG", "SET", "replica-priority", PREFERRED)
    try:
        wait_for(lambda: all_know_priority(settings, new), NOTICE_SECONDS, "the Sentinels do not see the replica")
        yield
    finally:
        call(settings, new, "CONFIG", "SET", "replica-priority", USUAL)


def all_know_priority(settings: Settings, new: str) -> bool:
    """Return whether all running Sentinels know that a replica is preferred."""

    def priority(address: str) -> str:
        with Connection(settings.login, address, SENTINEL_PORT) as sentinel:
            rows = sentinel.call("SENTINEL", "REPLICAS", settings.cache)
        replicas = [dict(zip(row[::2], row[1::2], strict=True)) for row in rows]
        return next((row["slave-priority"] for row in replicas if row["ip"] == new), "")

    return set(on_all(settings.sentinels, priority).values()) == {str(PREFERRED)}


@contextmanager
def paused(settings: Settings, address: str) -> Iterator[None]:
    """Pause the writes of a server's clients during the block."""
    call(settings, address, "CLIENT", "PAUSE", PAUSE_SECONDS * 1000, "WRITE")
    try:
        yield
    finally:
        call(settings, address, "CLIENT", "UNPAUSE")


def wait_until_equal(settings: Settings, offset: int, ready: Mapping[str, str]) -> None:
    """Wait until the replicas have all writes up to this position. One that does not answer may lack some."""

    def behind() -> bool:
        servers = on_all(ready, lambda address: server(settings, address)).values()
        return len(servers) < len(ready) or any(each.offset < offset for each in servers)

    wait_for(lambda: not behind(), CATCH_UP_SECONDS, "a replica has not received all writes in time", PERIOD)


def start_failover(settings: Settings, old: str) -> None:
    """Ask a Sentinel for a failover. The one on the primary's node is asked last, as that node may be stopping."""
    refusal = "no Sentinel answers"
    for address in sorted(settings.sentinels.values(), key=lambda each: each == old):
        try:
            with Connection(settings.login, address, SENTINEL_PORT) as sentinel:
                sentinel.call("SENTINEL", "FAILOVER", settings.cache)
                return
        except AnswerError as error:
            refusal = str(error)
        except OSError:
            continue
    raise RefusedError(f"Sentinel did not begin a failover: {refusal}")


def promoted(settings: Settings, ready: Mapping[str, str]) -> str:
    """Wait until one of the replicas is a primary, and return its address."""
    primaries: list[str] = []

    def has_primary() -> bool:
        states: dict[str, Server] = on_all(ready, lambda address: server(settings, address))
        primaries.extend(ready[node] for node, each in states.items() if not each.follows)
        return bool(primaries)

    wait_for(has_primary, TAKE_OVER_SECONDS, "no replica has become the primary in time", PERIOD)
    return primaries[0]
