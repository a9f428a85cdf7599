"""Find the lines of haproxy's configuration that need not be copied, and those that the user must review.

A line need not be copied if `cluster` applies the same setting anyway. Such a line is called "covered". The whole
line must match: `retries 3` is covered, but `retries 5` is not.
"""

import re
from collections.abc import Iterable

from cluster_cli.operations.adopt.haproxy.lines import setting_name
from cluster_cli.operations.adopt.haproxy.sections import Line
from cluster_cli.operations.adopt.source import ReviewNote

CIPHERS = {
    "ssl-default-bind-ciphers": ("ECDHE-ECDSA-AES128-GCM-SHA256", "ECDHE-RSA-AES256-GCM-SHA384"),
    "ssl-default-bind-ciphersuites": ("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384"),
}
TLS_OPTIONS = {"ssl-min-ver", "TLSv1.0", "TLSv1.1", "TLSv1.2", "no-tls-tickets", "prefer-client-ciphers"} | {
    f"no-{version}" for version in ("sslv3", "tlsv10", "tlsv11")
}
COVERED_GLOBAL_LINES = {
    *("log /dev/log local0", "log /dev/log local1 notice", "chroot /var/lib/haproxy", "user haproxy"),
    *("group haproxy", "daemon", "master-worker", "stats timeout 30s", "tune.ssl.default-dh-param 2048"),
}
COVERED_PROXY_LINES = {
    *("log global", "mode http", "mode tcp", "option httplog", "option tcplog", "option dontlognull"),
    *("option dontlog-normal", "option http-no-delay", "option http-keep-alive"),
    *("option redispatch", "option redispatch 1", "option tcpka", "option clitcpka", "option srvtcpka"),
    *("timeout http-request 10s", "timeout http-keep-alive 10s", "timeout queue 10s", "retries 3"),
}
PACKAGED_ERROR_PAGES = {
    f"errorfile {code} /etc/haproxy/errors/{code}.http" for code in (400, 403, 408, 500, 502, 503, 504)
}
STATISTICS_ADVICE = (
    "the cluster has its own statistics page; see `stats`. For its password, run `cluster secrets show`"
)
PROCESS_ADVICE = "the cluster sets haproxy's process options itself"
ADVICE = {
    "stats socket": "the socket will be /run/haproxy/admin.sock; update programs that use the old one",
    "ssl-default-bind-options": "use `tls.minimum` of the frontends",
    "ssl-default-bind-ciphers": "the cluster chooses the ciphers",
    "ssl-default-bind-ciphersuites": "the cluster chooses the ciphers",
    "ssl-default-bind-curves": "the cluster chooses the curves",
    "stats": STATISTICS_ADVICE,
    "id": "the cluster assigns the IDs of frontends and backends",
} | dict.fromkeys(("chroot", "user", "group", "uid", "gid", "pidfile", "nbproc", "localpeer"), PROCESS_ADVICE)
PASSWORD_KEYWORDS = ("insecure-password", "stats auth", "auth_pass")
SECRET_KEYWORDS = (
    "authorization",
    "api-key",
    "apikey",
    "token",
    "secret",
    "passw",
    "credential",
    "bearer",
    "cookie-key",
)
# Matches a login that a health check sends, and a password in a URL.
LOGIN = re.compile(r"\b(send|send-lf|agent-send)\s.*\b(auth|login|pass)\b|\bsend-binary|://[^/\s]+:[^/\s]+@")
PASSWORD_NOT_COPIED = (
    "passwords are not copied. Add the section to `config` with hashes: `user NAME password HASH`, see mkpasswd(1)"
)
MAY_HAVE_SECRET = "the line is copied to the topology; remove any secret from it before you share that file"


def is_covered(line: Line) -> bool:
    """Return whether `cluster` applies the same setting anyway."""
    text = " ".join(line.words)
    if line.conditions:
        return False
    if line.words[0] == "errorfile":
        return text in PACKAGED_ERROR_PAGES and not line.names_edited_file
    # A cipher list is covered if it includes all ciphers in CIPHERS. It may have more, as the default list of the
    # haproxy package does.
    if line.words[0] in CIPHERS:
        return all(name in line.words[1].split(":") for name in CIPHERS[line.words[0]])
    if line.words[0] == "ssl-default-bind-options":
        return set(line.words[1:]) <= TLS_OPTIONS
    return (
        text in COVERED_GLOBAL_LINES
        or text in COVERED_PROXY_LINES
        or line.starts_with("stats", "socket", "/run/haproxy/admin.sock")
    )


def advice_for(line: Line) -> str:
    """Return what to do about a line that cannot be copied, or "" for any other line."""
    return next((reason for text, reason in ADVICE.items() if line.starts_with(*text.split())), "")


def has_password(line: Line) -> bool:
    """Return whether a line has a password in plain text."""
    return any(text in " ".join(line.words) for text in PASSWORD_KEYWORDS)


def lines_to_copy(lines: Iterable[Line], notes: list[ReviewNote]) -> list[Line]:
    """Return the lines that must be copied to `config`. Add a review note for each line that cannot be copied."""
    uncovered, settings = list[Line](), set[tuple[str, ...]]()
    for line in lines:
        # A covered line is needed if it overrides an earlier line that is copied.
        overrides = line.words[0] != "log" and setting_name(line) in settings
        if overrides or not is_covered(line):
            uncovered.append(line)
            settings.add(setting_name(line))
    notes += [
        ReviewNote(line.source, display_text(line), reason) for line in uncovered if (reason := advice_for(line))
    ]
    to_copy = [line for line in uncovered if not advice_for(line)]
    notes += secret_warnings(to_copy)
    return to_copy


def may_have_secret(line: Line) -> bool:
    """Return whether a line is likely to contain a secret."""
    text = re.sub(r"\\[rn]", " ", line.text.lower())
    return has_password(line) or any(word in text for word in SECRET_KEYWORDS) or bool(LOGIN.search(text))


def display_text(line: Line) -> str:
    """Return a line's text to show to the user. If the line may contain a secret, return only its first word."""
    return line.words[0] if may_have_secret(line) else line.text


def secret_warnings(lines: Iterable[Line]) -> list[ReviewNote]:
    """Return a warning for each copied line that may contain a secret. The warning quotes only the first word."""
    return [ReviewNote(line.source, line.words[0], MAY_HAVE_SECRET) for line in lines if may_have_secret(line)]
