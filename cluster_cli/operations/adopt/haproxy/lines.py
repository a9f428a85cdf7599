"""Separate haproxy's backend settings (for servers) from its frontend settings (for clients).

A `defaults` or `listen` section can have both kinds (haproxy's configuration manual, section 4.1).
"""

from collections.abc import Iterable, Sequence

from cluster_cli.operations.adopt.haproxy.sections import Line, Section
from cluster_cli.operations.adopt.source import From, SourceLine

FOR_SERVERS = frozenset(
    [
        *("balance", "cookie", "default-server", "dispatch", "external-check", "fullconn", "hash-balance-factor"),
        *("hash-type", "http-check", "http-reuse", "http-send-name-header", "load-server-state-from-file"),
        *("max-keep-alive-queue", "retries", "retry-on", "server", "server-state-file-name", "server-template"),
        *("source", "srvtcpka-cnt", "srvtcpka-idle", "srvtcpka-intvl", "stick", "stick-table", "tcp-check"),
        *("use-fcgi-app", "use-server"),
    ]
)
OPTIONS = frozenset(
    [
        *(
            "abortonclose",
            "allbackups",
            "checkcache",
            "httpchk",
            "log-health-checks",
            "persist",
            "prefer-last-server",
        ),
        *("redispatch", "srvtcpka", "transparent"),
    ]
)
CUMULATIVE = (  # such a line in a section does not replace those of `defaults`
    *("http-request", "http-response", "http-after-response", "tcp-request", "tcp-response", "acl", "log"),
    "default-server",
)
# matches the text in front of the name of a backend, in rules and in sample fetches
BACKEND = r"^(?:use_backend|default_backend)\s+|\b(?:nbsrv|srv_is_up|connslots|be_conn|be_sess_rate|queue)\("
TIMEOUTS = frozenset({"check", "connect", "queue", "server", "server-fin", "tunnel"})


def is_for_servers(line: Line) -> bool:
    """Return whether a line is about servers, and not about clients."""
    words = line.words[1:] if line.words[0] == "no" else line.words
    if words[0] == "option":
        return words[1] in OPTIONS or words[1].endswith(("-check", "chk"))
    return words[0] in FOR_SERVERS or (words[0] == "timeout" and words[1] in TIMEOUTS)


def inherited(section: Section, servers: bool) -> list[Line]:
    """Return the lines of the `defaults` section that a section does not override.

    The result has the backend settings if `servers` is true, and the frontend settings otherwise.
    """
    own = {setting(line) for line in section.lines}
    return [
        line
        for line in section.inherited
        if is_for_servers(line) == servers and (line.words[0] in CUMULATIVE or setting(line) not in own)
    ]


def setting(line: Line) -> tuple[str, ...]:
    """Return the words that name a setting, without its value."""
    words = line.words[1:] if line.words[0] == "no" else line.words
    return words[:2] if words[0] in ("option", "timeout", "errorfile") else words[:1]


def sources_of(lines: Iterable[Line]) -> tuple[SourceLine, ...]:
    """Return the node, file and line number of each line."""
    return tuple(line.source for line in lines)


def config(lines: Sequence[Line], texts: Sequence[str]) -> dict[str, From]:
    """Return the field `config` with these texts, which come from these lines."""
    return {"config": From("\n".join(texts), lines[0].source, sources_of(lines))} if lines else {}
