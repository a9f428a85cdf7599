"""Compute the Pub/Sub channels of a cache's accounts."""

from collections.abc import Iterator
from fnmatch import fnmatchcase

from cluster_cli.topology.caches import CacheAccount

SENTINELS_CHANNEL = "__sentinel__:hello"  # whoever publishes there can make the Sentinels choose another primary
PREFIX = "__sentinel__"
# An ACL cannot exclude a channel. These patterns match each name that differs from PREFIX at some position.
ALL_OTHERS = tuple(f"{PREFIX[:index]}[^{letter}]*" for index, letter in enumerate(PREFIX))


def channel_variables(account: CacheAccount) -> dict[str, list[str]]:
    """Return `channels`, and `publish` if the account may publish only to some of them."""
    channels = list(account.keys if account.channels is None else account.channels)
    may_publish = account.rights != "read" or "publish" in map(str.lower, account.commands)
    publish = list(without_sentinels(channels))
    return {"channels": channels} | ({"publish": publish} if may_publish and publish != channels else {})


def without_sentinels(patterns: list[str]) -> Iterator[str]:
    """Yield the patterns that do not match the Sentinels' channel, and for `*` those of all other channels."""
    for pattern in patterns:
        if pattern == "*":
            yield from ALL_OTHERS
        elif not fnmatchcase(SENTINELS_CHANNEL, pattern.replace("[^", "[!").replace("\\", "")):
            yield pattern
