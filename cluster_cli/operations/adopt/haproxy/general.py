"""Convert the haproxy settings that do not belong to a single frontend or backend."""

from collections.abc import Iterable, Sequence
from typing import Any

from cluster_cli.operations.adopt.haproxy.binds import parse_binds
from cluster_cli.operations.adopt.haproxy.conditions import with_directives
from cluster_cli.operations.adopt.haproxy.covered import STATISTICS_ADVICE, lines_to_copy
from cluster_cli.operations.adopt.haproxy.lines import sources_of
from cluster_cli.operations.adopt.haproxy.sections import Section
from cluster_cli.operations.adopt.haproxy.servers import convert_duration
from cluster_cli.operations.adopt.source import ReviewNote, Sourced
from cluster_cli.topology.fields import milliseconds

VARIABLE_LIMIT = "it depends on a variable or a condition; set `max_connections` of the load balancer"
LOGGING_ADVICE = (
    "the cluster logs only errors; to log all requests, add `no option dontlog-normal` to the frontends' `config`"
)


def is_statistics(section: Section) -> bool:
    """Return whether a section serves only the statistics page."""
    has_page = section.has("stats", "enable") or section.has("stats", "uri")
    routing_keywords = ("server", "default_backend", "use_backend")
    return has_page and not any(line.words[0] in routing_keywords for line in (*section.lines, *section.inherited))


def client_timeout(sections: Iterable[Section]) -> dict[str, Sourced]:
    """Return the field `client_timeout`, with the longest `timeout client` of the sections in mode http.

    The field records all lines that set this value as its sources.
    """
    timeouts = [
        line
        for section in sections
        if is_http(section)
        for line in section.lines
        if line.starts_with("timeout", "client") and not line.conditions and not line.has_variable
    ]
    if not timeouts:
        return {}
    longest = max(timeouts, key=lambda line: milliseconds(convert_duration(line.words[2])) or 0)
    text = convert_duration(longest.words[2])
    matching = [line for line in timeouts if convert_duration(line.words[2]) == text]
    return {"client_timeout": Sourced(text, longest.source, sources_of(matching))}


def is_http(section: Section) -> bool:
    """Return whether a section is not in mode tcp.

    `client_timeout` ignores sections in mode tcp, because they usually have longer timeouts.
    """
    mode = section.copy().pop_last("mode")
    return mode is None or mode.words[1] != "tcp"


def convert_global(
    sections: Iterable[Section], notes: list[ReviewNote], *, copy_tls_defaults: bool
) -> tuple[dict[str, Sourced], list[Sourced]]:
    """Convert the `global` sections. Return the topology fields, and text blocks with the lines to copy.

    `copy_tls_defaults` is true if TLS is used only in sections that are copied to `config`. In that case
    `cluster` sets no TLS defaults, so the `ssl-default-*` lines are copied too.
    """
    fields, blocks = {}, []
    for section in (original.copy() for original in sections if original.kind == "global"):
        for limit in section.pop_all("maxconn"):
            if limit.words[1].isdigit() and not limit.conditions:
                fields["max_connections"] = Sourced(int(limit.words[1]), limit.source)
            else:
                notes.append(ReviewNote(limit.source, limit.text, VARIABLE_LIMIT))
        tls = [line for line in section.lines if copy_tls_defaults and line.words[0].startswith("ssl-default-")]
        lines = [*lines_to_copy([line for line in section.lines if line not in tls], notes), *tls]
        notes += [ReviewNote(line.source, line.text, LOGGING_ADVICE) for line in lines if line.starts_with("log")]
        text = "\n  ".join(["global", *with_directives((line.text, line.conditions) for line in lines)])
        blocks += [Sourced(text, lines[0].source, sources_of(lines))] if lines else []
    return fields, blocks


def convert_statistics(sections: Sequence[Section], notes: list[ReviewNote]) -> dict[str, Any]:
    """Return the port of the statistics page. Add review notes for the page's other settings.

    The notes never quote a password.
    """
    fields = {}
    covered = ("mode", "bind"), ("stats", "enable", "hide-version", "refresh", "show-legends", "show-node")
    for section in sections:
        ports = [bind for bind in parse_binds(section) if bind.port]
        if ports:
            fields["stats"] = {"port": Sourced(ports[0].port, ports[0].source)}
        for line in section.lines:
            if line.words[0] not in covered[0] and not (line.words[0] == "stats" and line.words[1] in covered[1]):
                notes.append(ReviewNote(line.source, " ".join(line.words[:2]), STATISTICS_ADVICE))
    return fields
