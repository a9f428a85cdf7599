"""Rules on logs: valid endpoints, authentication over TLS, and enough space."""

from collections.abc import Iterator
from urllib.parse import SplitResult, urlsplit

from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.walks import endpoints

MIN_MEBIBYTES = 64  # MiB
# Fields that only one kind of endpoint supports, with that kind.
ONE_KIND_ONLY = {"index": "elasticsearch", "api_key": "elasticsearch", "tenant": "loki"}
LOGIN_FIELDS = ("password", "api_key", "token")


def an_endpoint_is_of_one_kind(topology: Topology) -> Iterator[Problem]:
    """Report endpoints that do not set exactly one of `elasticsearch` and `loki`."""
    for path, endpoint in endpoints(topology):
        if (endpoint.elasticsearch is None) == (endpoint.loki is None):
            what = "is neither elasticsearch nor loki" if endpoint.loki is None else "is elasticsearch and loki"
            yield Problem(path, what, "set either `elasticsearch` or `loki`")
            continue
        for field, kind in ONE_KIND_ONLY.items():
            if getattr(endpoint, field) and endpoint.kind != kind:
                yield Problem((*path, field), f"{endpoint.kind} does not use this field", f"remove `{field}`")


def urls_are_plain(topology: Topology) -> Iterator[Problem]:
    """Report URLs with a password, a query, or no valid host and port."""
    for path, endpoint in endpoints(topology):
        at, url = (*path, endpoint.kind), urlsplit(endpoint.url)
        if "@" in url.netloc:
            what = "the address contains a password"
            yield Problem(at, what, "set `user`, and `password` to the name of a secret")
        elif endpoint.url and not has_host_and_port(url):
            yield Problem(
                at, f"{endpoint.url} has no host or no valid port", "such as https://search.example.com:9200"
            )
        elif url.query or url.fragment:
            yield Problem(at, "has a query or a fragment", 'remove everything from "?" or "#"')


def has_host_and_port(url: SplitResult) -> bool:
    """Return whether a URL has a host and a valid port."""
    try:
        return bool(url.hostname) and url.port != 0
    except ValueError:  # the port is not a number, or is too high
        return False


def logins_are_complete(topology: Topology) -> Iterator[Problem]:
    """Report endpoints with an incomplete login, or several kinds of authentication."""
    for path, endpoint in endpoints(topology):
        given = [field for field in LOGIN_FIELDS if getattr(endpoint, field)]
        if (endpoint.user is None) != (endpoint.password is None):
            lacking = "user" if endpoint.password else "password"
            yield Problem(path, f"has no {lacking}", f"add `{lacking}`, or omit both")
        elif endpoint.user and ":" in endpoint.user:
            yield Problem((*path, "user"), 'contains a ":"', "HTTP does not support it (RFC 7617)")
        elif len(given) > 1:
            yield Problem(path, f"has both {' and '.join(given)}", "keep one of them")


def secrets_go_over_tls(topology: Topology) -> Iterator[Problem]:
    """Report passwords and tokens that would be sent without TLS."""
    for path, endpoint in endpoints(topology):
        if endpoint.url.startswith("http://") and (endpoint.secret or endpoint.ca):
            what = "the secret would be sent in plain text" if endpoint.secret else "http:// has no certificate"
            hint = "use https://" if endpoint.secret else "use https://, or remove `ca`"
            yield Problem((*path, endpoint.kind), what, hint)


def size_is_sufficient(topology: Topology) -> Iterator[Problem]:
    """Report a size limit that is too small to keep logs."""
    size = topology.logs.keep_size if topology.logs else None
    if size and mebibytes(size) < MIN_MEBIBYTES:
        yield Problem(
            ("logs", "keep_size"), f"{size} is too little to keep logs", f"set at least {MIN_MEBIBYTES}m"
        )


RULES = (
    an_endpoint_is_of_one_kind,
    urls_are_plain,
    logins_are_complete,
    secrets_go_over_tls,
    size_is_sufficient,
)
