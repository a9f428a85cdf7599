"""haproxy settings that are not about a single frontend or backend."""

from collections.abc import Iterable, Sequence
from typing import Any

from cluster_cli.operations.adopt.haproxy.binds import binds
from cluster_cli.operations.adopt.haproxy.covered import STATISTICS, own_lines
from cluster_cli.operations.adopt.haproxy.lines import sources_of
from cluster_cli.operations.adopt.haproxy.sections import Section
from cluster_cli.operations.adopt.haproxy.servers import duration
from cluster_cli.operations.adopt.source import From, Left
from cluster_cli.topology.fields import milliseconds

ONLY_ERRORS = (
    "the cluster logs only errors; for all requests, add `no option dontlog-normal` to `config` of the frontends"
)


def is_statistics(section: Section) -> bool:
    """Return whether a section has only the statistics page."""
    shows = section.has("stats", "enable") or section.has("stats", "uri")
    leads = ("server", "default_backend", "use_backend")
    return shows and not any(line.words[0] in leads for line in (*section.lines, *section.inherited))


def client_timeout(sections: Iterable[Section]) -> dict[str, From]:
    """Return the longest `timeout client` of the sections in mode http, with all lines that set this value."""
    found = [line for each in sections if is_http(each) for line in each.lines if line.begins("timeout", "client")]
    if not found:
        return {}
    longest = max(found, key=lambda line: milliseconds(duration(line.words[2])) or 0)
    text = duration(longest.words[2])
    same = [line for line in found if duration(line.words[2]) == text]
    return {"client_timeout": From(text, longest.source, sources_of(same))}


def is_http(section: Section) -> bool:
    """Return whether a section is not in mode tcp. Sections in mode tcp usually have longer timeouts."""
    mode = section.copy().last("mode")
    return mode is None or mode.words[1] != "tcp"


def process(sections: Iterable[Section], left: list[Left], *, own_tls: bool) -> tuple[dict[str, From], list[From]]:
    """Return the fields from `global` sections, and a section with their other lines.

    `own_tls` is true if only copied sections use TLS. The cluster then sets no TLS defaults, so the
    `ssl-default-*` lines are copied too.
    """
    found, blocks = {}, []
    for section in (each.copy() for each in sections if each.kind == "global"):
        if limit := section.last("maxconn"):
            found["max_connections"] = From(int(limit.words[1]), limit.source)
        tls = [line for line in section.lines if own_tls and line.words[0].startswith("ssl-default-")]
        lines = [*own_lines([line for line in section.lines if line not in tls], left), *tls]
        left += [Left(line.source, line.text, ONLY_ERRORS) for line in lines if line.begins("log")]
        text = "\n  ".join(["global", *(line.text for line in lines)])
        blocks += [From(text, lines[0].source, sources_of(lines))] if lines else []
    return found, blocks


def statistics(sections: Sequence[Section], left: list[Left]) -> dict[str, Any]:
    """Return the port of the statistics page. Add its other settings to `left`, without their passwords."""
    found = {}
    usual = ("mode", "bind"), ("stats", "enable", "hide-version", "refresh", "show-legends", "show-node")
    for section in sections:
        ports = [bind for bind in binds(section) if bind.port]
        if ports:
            found["stats"] = {"port": From(ports[0].port, ports[0].source)}
        for line in section.lines:
            if line.words[0] not in usual[0] and not (line.words[0] == "stats" and line.words[1] in usual[1]):
                left.append(Left(line.source, " ".join(line.words[:2]), STATISTICS))
    return found
