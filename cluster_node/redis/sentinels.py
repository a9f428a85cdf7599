"""What the Sentinels of a cache report about its primary."""

from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple, TypeVar

from cluster_node.base.errors import RefusedError
from cluster_node.redis.connection import AnswerError, Connection
from cluster_node.redis.settings import SENTINEL_PORT, Settings

T = TypeVar("T")


class View(NamedTuple):
    """The primary according to one Sentinel. `epoch` numbers the failover that chose it; higher is later."""

    epoch: int
    primary: str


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


def view(settings: Settings, address: str) -> View:
    """Return the primary according to the Sentinel at this address."""
    with Connection(settings.login, address, SENTINEL_PORT) as sentinel:
        primary = sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", settings.cache)
        row = sentinel.call("SENTINEL", "MASTER", settings.cache)
    fields = dict(zip(row[::2], row[1::2], strict=True))
    return View(int(fields["config-epoch"]), primary[0])


def primary(settings: Settings) -> str:
    """Return the address of the primary according to the Sentinels; empty if none answers."""
    views = on_all(settings.sentinels, lambda address: view(settings, address))
    return max(views.values()).primary if views else ""


def is_confirmed(settings: Settings) -> bool:
    """Return whether a majority of the Sentinels answers, and names this node's server as the primary."""
    views = on_all(settings.sentinels, lambda address: view(settings, address)).values()
    return sum(each.primary == settings.address for each in views) >= settings.quorum


def has_majority(settings: Settings, address: str) -> bool:
    """Return whether the Sentinel at this address reaches enough others for a failover."""
    with Connection(settings.login, address, SENTINEL_PORT) as sentinel:
        try:
            sentinel.call("SENTINEL", "CKQUORUM", settings.cache)
        except AnswerError:
            return False
    return True
