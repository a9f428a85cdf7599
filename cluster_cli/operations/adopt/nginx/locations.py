"""Convert the settings of nginx's locations to the fields of a backend, including its `config` field."""

import re
from collections.abc import Iterator, Sequence
from typing import Any

from cluster_cli.operations.adopt.nginx.covered import (
    LOGGING_ADVICE,
    LOGS,
    STATIC_FILE_DIRECTIVES,
    is_covered,
    leaf_directives,
    secret_warnings,
)
from cluster_cli.operations.adopt.nginx.defaults import with_target_defaults
from cluster_cli.operations.adopt.nginx.directives import Directive
from cluster_cli.operations.adopt.source import CopyError, ReviewNote, Sourced
from cluster_cli.topology.fields import duration_text, milliseconds

TIMEOUTS = {"proxy_connect_timeout": "connect_timeout", "proxy_read_timeout": "server_timeout"}
STREAM_TIMEOUTS = {"proxy_connect_timeout": "connect_timeout", "proxy_timeout": "stream_timeout"}
DAY_MS = 86_400_000
UNITS = {  # see nginx's documentation, "Configuration file measurement units"
    **{"ms": 1, "": 1000, "s": 1000, "m": 60_000, "h": 3_600_000},
    **{"d": DAY_MS, "w": 7 * DAY_MS, "M": 30 * DAY_MS, "y": 365 * DAY_MS},
}
SET_PER_BACKEND = frozenset(  # not copied: `cluster` sets them for each backend, and nginx rejects duplicates
    [
        *("proxy_send_timeout", "proxy_socket_keepalive", "proxy_next_upstream", "proxy_next_upstream_tries"),
        "proxy_next_upstream_timeout",
    ]
)
SET_PER_BACKEND_ADVICE = "the cluster sets this directive; see the backend's `server_timeout` and `retries`"
# These directives are moved from the `server` block to the backends. In the `server` block they would have no
# effect, because the locations that `cluster` generates override them with directives of the same name.
MOVED_TO_BACKEND = ("add_header", "error_page")


def moves_to_backend(line: Directive) -> bool:
    """Return whether a directive of a `server` block must move to the backends of its locations."""
    return line.name.startswith("proxy_") or line.name in MOVED_TO_BACKEND


def location_settings(
    location: Directive, inherited: Sequence[Directive], mode: str, notes: list[ReviewNote]
) -> dict[str, Any]:
    """Return a location's timeout fields, and a `config` field with the directives that fit no other field."""
    fields = STREAM_TIMEOUTS if mode == "tcp" else TIMEOUTS
    lines = list(effective_directives(location, inherited))
    if location.all("try_files"):
        raise CopyError("it looks for files with `try_files` before it forwards a request")
    if mode == "http":
        lines = list(with_target_defaults(lines, location.all("proxy_pass")[0]))
    timeouts = {
        fields[line.name]: Sourced(convert_duration(line.args[0]), line.source)
        for line in lines
        if line.name in fields
    }
    to_copy = []
    for line in lines:
        if (
            line.name in fields
            or line.name in ("proxy_pass", "listen", *STATIC_FILE_DIRECTIVES)
            or is_covered(line)
        ):
            continue
        if line.name in LOGS or line.name in SET_PER_BACKEND:
            notes.append(
                ReviewNote(
                    line.source, line.words, LOGGING_ADVICE if line.name in LOGS else SET_PER_BACKEND_ADVICE
                )
            )
            continue
        check_copyable(line)
        to_copy.append(line)
    notes += secret_warnings(to_copy)
    return timeouts | config_field(to_copy)


def effective_directives(location: Directive, inherited: Sequence[Directive]) -> Iterator[Directive]:
    """Yield a location's own directives, and the inherited directives that the location does not override."""
    names = {line.name for line in location.block or ()}
    yield from (line for line in inherited if line.name not in names)
    yield from location.block or ()


def check_copyable(line: Directive) -> None:
    """Raise CopyError if a directive cannot be copied to a backend."""
    names = [line.name, *(child.name for child in leaf_directives(line.block or ()))]
    if line.name == "location" or any(name.endswith("_pass") for name in names):
        raise CopyError(f"a backend cannot contain `{line.words}`")


def config_field(lines: Sequence[Directive]) -> dict[str, Sourced]:
    """Return a `config` field with the text of these directives. The field records all their source lines."""
    if not lines:
        return {}
    sources = tuple(source for line in lines for source in line.sources)
    return {"config": Sourced("\n".join(line.text() for line in lines), lines[0].source, sources)}


def convert_duration(text: str) -> str:
    """Convert an nginx time value, such as 90 or 1h30m, to the topology's duration format (at most one day)."""
    if milliseconds(text):
        return text
    total = sum(int(number) * UNITS[unit] for number, unit in re.findall(r"(\d+)(ms|[smhdwMy]|)", text))
    return "1d" if total >= DAY_MS else duration_text(total)
