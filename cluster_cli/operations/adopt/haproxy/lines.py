"""Separate haproxy's backend settings (for servers) from its frontend settings (for clients).

A `defaults` or `listen` section can have both kinds (haproxy's configuration manual, section 4.1).
"""

from collections.abc import Iterable, Sequence

from cluster_cli.operations.adopt.haproxy.sections import Line, Section
from cluster_cli.operations.adopt.source import Sourced, SourceLine

BACKEND_KEYWORDS = frozenset(
    [
        *("balance", "cookie", "default-server", "dispatch", "external-check", "fullconn", "hash-balance-factor"),
        *("hash-type", "http-check", "http-reuse", "http-send-name-header", "load-server-state-from-file"),
        *("max-keep-alive-queue", "retries", "retry-on", "server", "server-state-file-name", "server-template"),
        *("source", "srvtcpka-cnt", "srvtcpka-idle", "srvtcpka-intvl", "stick", "stick-table", "tcp-check"),
        *("use-fcgi-app", "use-server", "tcp-response", "persist", "force-persist", "ignore-persist"),
        *("dynamic-cookie-key", "hash-preserve-affinity", "transparent"),
    ]
)
BACKEND_OPTIONS = frozenset(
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
        *("redispatch", "srvtcpka", "transparent", "http-pretend-keepalive", "tcp-smart-connect"),
        *("accept-invalid-http-response", "accept-unsafe-violations-in-http-response"),
        "h1-case-adjust-bogus-server",
    ]
)
CUMULATIVE_KEYWORDS = (  # in a section, these keywords add to the lines of `defaults` instead of replacing them
    *("http-request", "http-response", "http-after-response", "tcp-request", "tcp-response", "acl", "log"),
    *("default-server", "compression", "filter"),
)
# These settings of a frontend also have an effect in a backend, whichever frontend sends the request.
TWO_SIDED_SETTINGS = (
    *("option forwardfor", "option originalto", "option http-server-close", "option httpclose", "compression"),
    *("option http-buffer-request", "errorfile", "errorloc", "http-error", "http-request", "http-response"),
    *("http-after-response", "acl", "tcp-request content", "tcp-request inspect-delay"),
)
ALTERNATIVES = (  # the last line of a group overrides the others
    ("option http-keep-alive", "option http-server-close", "option httpclose"),
    ("option httplog", "option tcplog", "log-format "),
)
# Matches the text that precedes a backend name in rules and in sample fetches.
BEFORE_BACKEND_NAME = (
    r"^(?:use_backend|default_backend)\s+|\b(?:nbsrv|srv_is_up|connslots|be_conn|be_sess_rate|queue)\("
)
BACKEND_TIMEOUTS = frozenset({"check", "connect", "queue", "server", "server-fin", "tunnel"})


def is_backend_setting(line: Line) -> bool:
    """Return whether a line is a backend setting rather than a frontend setting."""
    words = line.words[1:] if line.words[0] == "no" else line.words
    if words[0] == "option":
        return words[1] in BACKEND_OPTIONS or words[1].endswith(("-check", "chk"))
    return words[0] in BACKEND_KEYWORDS or (words[0] == "timeout" and words[1] in BACKEND_TIMEOUTS)


def inherited_lines(section: Section, for_backend: bool) -> list[Line]:
    """Return the lines of the `defaults` section that a section does not override.

    The result has the backend settings if `for_backend` is true, and the frontend settings otherwise.
    """
    overridden = {setting_name(line) for line in section.lines}
    return [
        line
        for line in section.inherited
        if is_backend_setting(line) == for_backend
        and (line.words[0] in CUMULATIVE_KEYWORDS or setting_name(line) not in overridden)
    ]


def setting_name(line: Line) -> tuple[str, ...]:
    """Return the words that name a setting, without its value."""
    words = line.words[1:] if line.words[0] == "no" else line.words
    if group := next((group for group in ALTERNATIVES if " ".join(line.words).startswith(group)), None):
        return group
    if words[0] == "http-error":
        return words[:3]
    return words[:2] if words[0].startswith(("option", "timeout", "errorfile", "errorloc")) else words[:1]


def mentioned_words(lines: Iterable[Line]) -> set[str]:
    """Return the words of lines, without the `!` that negates an ACL."""
    return {word.lstrip("!") for line in lines for word in line.words}


def sources_of(lines: Iterable[Line]) -> tuple[SourceLine, ...]:
    """Return the node, file and line number of each line."""
    return tuple(line.source for line in lines)


def config_field(lines: Sequence[Line], texts: Sequence[str]) -> dict[str, Sourced]:
    """Return a `config` field that contains `texts` and records `lines` as their source."""
    return {"config": Sourced("\n".join(texts), lines[0].source, sources_of(lines))} if lines else {}
