"""Convert the settings of nginx's locations to the fields of a backend, including its `config` field."""

import re
from collections.abc import Iterator, Sequence
from typing import Any

from cluster_cli.operations.adopt.nginx.covered import (
    FOR_FILES,
    LOGS,
    ONLY_ERRORS,
    is_covered,
    leaves,
    possible_secrets,
)
from cluster_cli.operations.adopt.nginx.directives import Directive
from cluster_cli.operations.adopt.source import CopyError, From, Left
from cluster_cli.topology.fields import duration_text, milliseconds

TIMEOUTS = {"proxy_connect_timeout": "connect_timeout", "proxy_read_timeout": "server_timeout"}
STREAM_TIMEOUTS = {"proxy_connect_timeout": "connect_timeout", "proxy_timeout": "stream_timeout"}
DAY = 86_400_000  # milliseconds
UNITS = {  # in milliseconds; see nginx's documentation, "Configuration file measurement units"
    **{"ms": 1, "": 1000, "s": 1000, "m": 60_000, "h": 3_600_000},
    **{"d": DAY, "w": 7 * DAY, "M": 30 * DAY, "y": 365 * DAY},
}
HEADERS = ("host", "x-forwarded-for", "x-forwarded-proto", "upgrade", "connection")  # the cluster sets them
SET = frozenset(  # the cluster sets them for each backend, and nginx accepts them only once
    [
        *("proxy_send_timeout", "proxy_socket_keepalive", "proxy_next_upstream", "proxy_next_upstream_tries"),
        "proxy_next_upstream_timeout",
    ]
)
IN_FIELDS = "the cluster sets it; see `server_timeout` and `retries` of the backend"
# nginx ignores these directives in a `server` block if a location has a directive of the same name. The locations
# that the cluster generates have such directives, so the ones in the `server` block are moved to the backends.
OUTER = ("add_header", "error_page")


def is_outer(line: Directive) -> bool:
    """Return whether a directive of a `server` block must move to the backends of its locations."""
    return line.name.startswith("proxy_") or line.name in OUTER


def settings(location: Directive, outer: Sequence[Directive], mode: str, left: list[Left]) -> dict[str, Any]:
    """Return the timeouts of a location, and its lines that the topology has no field for."""
    fields = STREAM_TIMEOUTS if mode == "tcp" else TIMEOUTS
    lines = list(effective(location, outer))
    times = {fields[line.name]: From(duration(line.args[0]), line.source) for line in lines if line.name in fields}
    own = []
    for line in lines:
        if line.name in fields or line.name in ("proxy_pass", "listen", *FOR_FILES) or is_covered(line):
            continue
        if line.name in LOGS or line.name in SET:
            left.append(Left(line.source, line.words, ONLY_ERRORS if line.name in LOGS else IN_FIELDS))
            continue
        refuse(line)
        own.append(line)
    left += possible_secrets(own)
    return times | config(own)


def effective(location: Directive, outer: Sequence[Directive]) -> Iterator[Directive]:
    """Yield the directives that apply to a location: its own, and those in `outer` that it does not override."""
    names = {line.name for line in location.block or ()}
    yield from (line for line in outer if line.name not in names)
    yield from location.block or ()


def refuse(line: Directive) -> None:
    """Raise CopyError if a directive cannot be copied to a backend."""
    if line.name == "proxy_set_header" and line.args[0].lower() in HEADERS:
        raise CopyError(f"the cluster sends another value of the header {line.args[0]}")
    inner = [line.name, *(each.name for each in leaves(line.block or ()))]
    if line.name == "location" or any(name.endswith("_pass") for name in inner):
        raise CopyError(f"a backend cannot have `{line.words}`")


def config(lines: Sequence[Directive]) -> dict[str, From]:
    """Return a `config` field with the text of these directives. It records the source lines of all of them."""
    if not lines:
        return {}
    sources = tuple(source for line in lines for source in line.sources)
    return {"config": From("\n".join(line.text() for line in lines), lines[0].source, sources)}


def duration(text: str) -> str:
    """Return an nginx time value, such as 90 or 1h30m, as a duration of the topology, which is at most one day."""
    if milliseconds(text):
        return text
    total = sum(int(number) * UNITS[unit] for number, unit in re.findall(r"(\d+)(ms|[smhdwMy]|)", text))
    return "1d" if total >= DAY else duration_text(total)
