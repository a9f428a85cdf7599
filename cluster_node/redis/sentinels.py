"""What the Sentinels of a cache report about its primary."""

from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple, TypeVar

from cluster_node.base.errors import RefusedError
from cluster_node.redis.connection import SECONDS, AnswerError, Connection
from cluster_node.redis.settings import SENTINEL_PORT, Settings

T = TypeVar("T")
PING_MILLISECONDS = 1000  # Sentinel pings each server this often


class View(NamedTuple):
    """The primary according to one Sentinel.

    Attributes:
        epoch: The number of the failover that chose the primary; higher is later.
        answers: Whether the primary answers this Sentinel in time.
        replacing: Whether this Sentinel wants a failover, or is performing one.
    """

    epoch: int
    primary: str
    answers: bool = True
    replacing: bool = False


def on_all(addresses: Mapping[str, str], ask: Callable[[str], T]) -> dict[str, T]:
    """Call `ask` with each node's address, and return the results by node. Nodes that fail are left out."""

    def attempt(address: str) -> T | None:
        try:
            return ask(address)
        except (OSError, RefusedError):
            return None

    with ThreadPoolExecutor(max(1, len(addresses))) as pool:
        answers = dict(zip(addresses, pool.map(attempt, addresses.values()), strict=True))
    return {node: answer for node, answer in answers.items() if answer is not None}


def view(settings: Settings, address: str, seconds: float = SECONDS) -> View:
    """Return the primary according to the Sentinel at this address."""
    with Connection(settings.login, address, SENTINEL_PORT, seconds) as sentinel:
        primary = sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", settings.cache)
        row = sentinel.call("SENTINEL", "MASTER", settings.cache)
    fields = dict(zip(row[::2], row[1::2], strict=True))
    flags = set(fields["flags"].split(","))
    return View(
        int(fields["config-epoch"]),
        primary[0],
        answers=flags == {"master"} and int(fields["last-ping-sent"]) < PING_MILLISECONDS,
        replacing=bool(flags & {"o_down", "failover_in_progress"}),
    )


def primary(settings: Settings) -> str:
    """Return the address of the primary according to the Sentinels; empty if none answers."""
    views = on_all(settings.sentinels, lambda address: view(settings, address))
    return max(views.values()).primary if views else ""


def is_confirmed(settings: Settings) -> bool:
    """Return whether a majority of the Sentinels answers, and names this node's server as the primary."""
    views = on_all(settings.sentinels, lambda address: view(settings, address)).values()
    return sum(each.primary == settings.address for each in views) >= settings.quorum


def is_undisputed(settings: Settings, server: str) -> bool:
    """Return whether the server at this address is the primary, and no failover is running or about to start."""

    def ask(address: str) -> View:
        try:
            return view(settings, address, seconds=1.0)  # writes may be waiting for the result
        except ConnectionRefusedError:  # a stopped Sentinel cannot vote for a failover
            return View(-1, server)

    views = on_all(settings.sentinels, ask).values()
    if sum(each.primary == server and each.answers for each in views) < settings.quorum:
        return False
    return max(views).primary == server and not any(each.replacing for each in views)


def has_majority(settings: Settings, address: str) -> bool:
    """Return whether the Sentinel at this address reaches enough others for a failover."""
    with Connection(settings.login, address, SENTINEL_PORT) as sentinel:
        try:
            sentinel.call("SENTINEL", "CKQUORUM", settings.cache)
        except AnswerError:
            return False
    return True
