"""Find the lines of haproxy's configuration that are covered, and those that the user must review.

A line is "covered" if the cluster makes the same setting anyway, so that it need not be copied. All of its words
must match: `option forwardfor` is covered, but `option forwardfor except 10.0.0.9` is not.
"""

from collections.abc import Iterable

from cluster_cli.operations.adopt.haproxy.sections import Line
from cluster_cli.operations.adopt.source import Left

CIPHERS = {
    "ssl-default-bind-ciphers": ("ECDHE-ECDSA-AES128-GCM-SHA256", "ECDHE-RSA-AES256-GCM-SHA384"),
    "ssl-default-bind-ciphersuites": ("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384"),
}
TLS_OPTIONS = {"ssl-min-ver", "TLSv1.0", "TLSv1.1", "TLSv1.2", "no-tls-tickets", "prefer-client-ciphers"} | {
    f"no-{version}" for version in ("sslv3", "tlsv10", "tlsv11")
}
GLOBAL = {
    *("log /dev/log local0", "log /dev/log local1 notice", "chroot /var/lib/haproxy", "user haproxy"),
    *("group haproxy", "daemon", "master-worker", "stats timeout 30s", "tune.ssl.default-dh-param 2048"),
}
PROXY = {
    *("log global", "mode http", "mode tcp", "option httplog", "option tcplog", "option dontlognull"),
    *("option dontlog-normal", "option forwardfor", "option http-no-delay", "option http-keep-alive"),
    *("option redispatch", "option redispatch 1", "option tcpka", "option clitcpka", "option srvtcpka"),
    *("timeout http-request 10s", "timeout http-keep-alive 10s", "timeout queue 10s", "retries 3"),
}
PACKAGED_PAGES = "/etc/haproxy/errors/"
STATISTICS = "the cluster has its own statistics page; see `stats`. For its password, run `cluster secrets show`"
PROCESS = "the cluster sets how haproxy runs"
ADVICE = {
    "stats socket": "the socket is /run/haproxy/admin.sock; programs that use this one must change",
    "ssl-default-bind-options": "use `tls.minimum` of the frontends",
    "ssl-default-bind-ciphers": "the cluster chooses the ciphers",
    "ssl-default-bind-ciphersuites": "the cluster chooses the ciphers",
    "ssl-default-bind-curves": "the cluster chooses the curves",
    "stats": STATISTICS,
    "id": "the cluster numbers its frontends and backends",
} | dict.fromkeys(("chroot", "user", "group", "uid", "gid", "pidfile", "nbproc", "localpeer"), PROCESS)
PASSWORDS = ("insecure-password", "stats auth", "auth_pass")
SECRETS = ("authorization", "api-key", "apikey", "token", "secret", "passw", "credential")
NO_PASSWORD = (
    "passwords are not copied. Add the section to `config` with hashes: `user NAME password HASH`, see mkpasswd(1)"
)
MAY_HAVE_SECRET = "it is copied to the topology; if it has a secret, remove it before others can read the file"


def is_covered(line: Line) -> bool:
    """Return whether the cluster makes the same setting anyway."""
    text = " ".join(line.words)
    if line.words[0] == "errorfile":
        return line.words[-1].startswith(PACKAGED_PAGES)
    # A longer list, such as the package's default, is covered if it includes these ciphers.
    if line.words[0] in CIPHERS:
        return all(name in line.words[1].split(":") for name in CIPHERS[line.words[0]])
    if line.words[0] == "ssl-default-bind-options":
        return set(line.words[1:]) <= TLS_OPTIONS
    return text in GLOBAL or text in PROXY or line.begins("stats", "socket", "/run/haproxy/admin.sock")


def advice(line: Line) -> str:
    """Return what to do about a line that cannot be copied; empty for other lines."""
    return next((why for text, why in ADVICE.items() if line.begins(*text.split())), "")


def has_password(line: Line) -> bool:
    """Return whether a line has a password in plain text."""
    return any(text in " ".join(line.words) for text in PASSWORDS)


def own_lines(lines: Iterable[Line], left: list[Left]) -> list[Line]:
    """Return the lines that must be copied to `config`. Add lines that cannot be copied to `left`."""
    needed = [line for line in lines if not is_covered(line)]
    left += [Left(line.source, shown(line), why) for line in needed if (why := advice(line))]
    own = [line for line in needed if not advice(line)]
    left += possible_secrets(own)
    return own


def may_have_secret(line: Line) -> bool:
    """Return whether a line is likely to contain a secret."""
    return has_password(line) or any(word in line.text.lower() for word in SECRETS)


def shown(line: Line) -> str:
    """Return the text of a line for the user; only its first word if it may have a secret."""
    return line.words[0] if may_have_secret(line) else line.text


def possible_secrets(lines: Iterable[Line]) -> list[Left]:
    """Return a warning for each copied line that may contain a secret. It quotes only the line's first word."""
    return [Left(line.source, line.words[0], MAY_HAVE_SECRET) for line in lines if may_have_secret(line)]
