"""Find the nginx directives that need not be copied to the topology, and those that may contain a secret.

A directive that need not be copied is called "covered". A directive is covered if `cluster` sets the same or a
stricter value anyway, or if the directive would have no effect in the configuration that `cluster` generates.
"""

from collections.abc import Iterable, Iterator

from cluster_cli.operations.adopt.nginx.directives import Directive
from cluster_cli.operations.adopt.source import ReviewNote

CONTAINERS = ("http", "server", "location", "upstream", "events", "stream")
# `cluster` sets these directives itself, so their existing values are ignored.
SET_BY_CLUSTER = frozenset(
    [
        *("pid", "worker_processes", "worker_rlimit_nofile", "multi_accept", "use", "server_tokens", "sendfile"),
        *("tcp_nopush", "tcp_nodelay", "types_hash_max_size", "server_names_hash_bucket_size"),
        *("ssl_prefer_server_ciphers", "ssl_session_cache", "ssl_session_timeout", "ssl_session_tickets"),
        *("ssl_dhparam", "ssl_ecdh_curve", "http2", "zone", "keepalive", "keepalive_requests"),
    ]
)
COVERED_LINES = frozenset(
    [
        *("user www-data", "user nginx", "proxy_http_version 1.1", "proxy_buffering off"),
        *(
            "proxy_request_buffering off",
            "proxy_set_header Host $http_host",
            "proxy_set_header Connection upgrade",
        ),
        *("proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for", "proxy_set_header Upgrade $http_upgrade"),
        *("proxy_set_header X-Forwarded-Proto $scheme", "proxy_set_header Connection $connection_upgrade"),
        *("proxy_set_header Connection ", "proxy_set_header Connection $http_connection"),
    ]
)
# no effect if requests are forwarded
STATIC_FILE_DIRECTIVES = ("root", "index", "default_type", "autoindex", "try_files")
MODULES_DIR = "/etc/nginx/modules-enabled/"
# The topology's `max_connections` is 4000 by default. nginx counts each connection twice: once on the client side
# and once on the upstream side. So `worker_connections` is covered if it is at most twice that default.
MAX_COVERED_CONNECTIONS = 8000
LOGS = {"access_log": "/var/log/nginx/access.log", "error_log": "/var/log/nginx/error.log"}
LOGGING_ADVICE = (
    "by default, only errors are logged; to log more, add this line to the frontends' `config`; "
    "the log file must be in /var/log/nginx"
)
SECRET_KEYWORDS = ("authorization", "key ", "api-key", "token", "secret", "passw", "credential", "bearer ")
MAY_HAVE_SECRET = "the line is copied to the topology; remove any secret from it before you share that file"


def is_covered(line: Directive) -> bool:
    """Return whether `cluster` applies the same setting anyway."""
    if line.name in LOGS:
        return line.args[0] == LOGS[line.name]
    if line.name == "ssl_ciphers":  # covered if the list is generic or has a cipher that `cluster` uses
        return any(word in line.args[0] for word in ("HIGH", "DEFAULT", "ECDHE-RSA-AES256-GCM-SHA384"))
    if line.name == "ssl_protocols":
        return "TLSv1.2" in line.args
    if line.name == "types":
        return line.source.file == "/etc/nginx/mime.types"
    if line.name == "worker_connections":
        return int(line.args[0]) <= MAX_COVERED_CONNECTIONS
    return line.name in SET_BY_CLUSTER or line.words in COVERED_LINES or line.source.file.startswith(MODULES_DIR)


def leaf_directives(lines: Iterable[Directive]) -> Iterator[Directive]:
    """Yield all directives. For a container such as `http`, yield the directives inside it instead."""
    for line in lines:
        if line.name in CONTAINERS and line.block is not None:
            yield from leaf_directives(line.block)
        else:
            yield line


def secret_warnings(lines: Iterable[Directive]) -> list[ReviewNote]:
    """Return a warning for each copied directive that may contain a secret. Warnings do not show the value."""
    return [
        ReviewNote(line.source, line.name, MAY_HAVE_SECRET)
        for line in leaf_directives(lines)
        if may_have_secret(line)
    ]


def may_have_secret(line: Directive) -> bool:
    """Return whether a directive is likely to contain a secret. File names and variables are not secrets."""
    value = line.args[-1] if line.args else ""
    return value[:1] not in ("/", "$", "") and any(word in f"{line.words.lower()} " for word in SECRET_KEYWORDS)


def display_text(line: Directive) -> str:
    """Return a directive as text for the user, or only its name if it might contain a secret."""
    return line.name if may_have_secret(line) else line.words
