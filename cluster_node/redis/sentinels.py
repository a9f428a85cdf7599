"""Query a cache's Sentinels about the primary."""

from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple, TypeVar

from cluster_node.base.errors import RefusedError
from cluster_node.redis.connection import TIMEOUT_SECONDS, AnswerError, Connection
from cluster_node.redis.settings import SENTINEL_PORT, Settings

T = TypeVar("T")
PING_MILLISECONDS = 1000  # Sentinel pings each server this often


class SentinelView(NamedTuple):
    """The primary according to one Sentinel.

    Attributes:
        epoch: The number of the failover that chose the primary. A later failover has a higher number.
        answers: Whether the primary responds to this Sentinel in time.
        replacing: Whether this Sentinel wants a failover, or is performing one.
    """

    epoch: int
    primary: str
    answers: bool = True
    replacing: bool = False


def query_all(addresses: Mapping[str, str], query: Callable[[str], T]) -> dict[str, T]:
    """Call `query` with each node's address, and return the results by node. Nodes that fail are left out."""

    def attempt(address: str) -> T | None:
        try:
            return query(address)
        except (OSError, RefusedError):
            return None

    with ThreadPoolExecutor(max(1, len(addresses))) as pool:
        results = dict(zip(addresses, pool.map(attempt, addresses.values()), strict=True))
    return {node: result for node, result in results.items() if result is not None}


def read_view(settings: Settings, address: str, seconds: float = TIMEOUT_SECONDS) -> SentinelView:
    """Return the primary according to the Sentinel at this address."""
    with Connection(settings.login, address, SENTINEL_PORT, seconds) as sentinel:
        primary = sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", settings.cache)
        reply = sentinel.call("SENTINEL", "MASTER", settings.cache)
    fields = dict(zip(reply[::2], reply[1::2], strict=True))
    flags = set(fields["flags"].split(","))
    return SentinelView(
        int(fields["config-epoch"]),
        primary[0],
        answers=flags == {"master"} and int(fields["last-ping-sent"]) < PING_MILLISECONDS,
        replacing=bool(flags & {"o_down", "failover_in_progress"}),
    )


def read_primary_fields(settings: Settings, address: str) -> dict[str, str]:
    """Return all that the Sentinel at this address knows about the primary."""
    with Connection(settings.login, address, SENTINEL_PORT) as sentinel:
        reply = sentinel.call("SENTINEL", "MASTER", settings.cache)
    return dict(zip(reply[::2], reply[1::2], strict=True))


def primary(settings: Settings) -> str:
    """Return the address of the primary according to the Sentinels, or "" if no Sentinel responds."""
    views = query_all(settings.sentinels, lambda address: read_view(settings, address))
    return max(views.values()).primary if views else ""


def is_confirmed(settings: Settings) -> bool:
    """Return whether a majority of the Sentinels reports this node's server as the primary."""
    views = query_all(settings.sentinels, lambda address: read_view(settings, address)).values()
    return sum(report.primary == settings.address for report in views) >= settings.quorum


def is_undisputed(settings: Settings, server: str) -> bool:
    """Return whether the server at this address is the primary, and no failover is running or about to start."""

    def query(address: str) -> SentinelView:
        try:
            # The timeout is short, because clients might be unable to write until `is_undisputed` returns.
            return read_view(settings, address, seconds=1.0)
        except ConnectionRefusedError:  # a stopped Sentinel cannot vote for a failover
            return SentinelView(-1, server)

    views = query_all(settings.sentinels, query).values()
    if sum(report.primary == server and report.answers for report in views) < settings.quorum:
        return False
    return max(views).primary == server and not any(report.replacing for report in views)


def has_majority(settings: Settings, address: str) -> bool:
    """Return whether the Sentinel at this address reaches enough other Sentinels for a failover."""
    with Connection(settings.login, address, SENTINEL_PORT) as sentinel:
        try:
            sentinel.call("SENTINEL", "CKQUORUM", settings.cache)
        except AnswerError:
            return False
    return True
