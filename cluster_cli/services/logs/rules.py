"""Validate the topology's `logs` section: the endpoints, their credentials and the size limit."""

from collections.abc import Iterator
from urllib.parse import SplitResult, urlsplit

from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.walks import endpoints

MIN_MEBIBYTES = 64  # the smallest valid `logs.keep_size`
# These fields are supported by only one kind of endpoint. Each field is mapped to that kind.
KIND_SPECIFIC_FIELDS = {"index": "elasticsearch", "api_key": "elasticsearch", "tenant": "loki"}
LOGIN_FIELDS = ("password", "api_key", "token")


def endpoints_have_one_kind(topology: Topology) -> Iterator[Problem]:
    """Report endpoints that do not set exactly one of `elasticsearch` and `loki`."""
    for path, endpoint in endpoints(topology):
        if (endpoint.elasticsearch is None) == (endpoint.loki is None):
            message = "has no URL" if endpoint.loki is None else "has URLs for both Elasticsearch and Loki"
            yield Problem(path, message, "set either `elasticsearch` or `loki`")
            continue
        for field, kind in KIND_SPECIFIC_FIELDS.items():
            if getattr(endpoint, field) and endpoint.kind != kind:
                yield Problem((*path, field), f"{endpoint.kind} does not use this field", f"remove `{field}`")


def urls_are_plain(topology: Topology) -> Iterator[Problem]:
    """Report URLs that contain a password, a query or a fragment, or that lack a valid host and port."""
    for path, endpoint in endpoints(topology):
        field_path, url = (*path, endpoint.kind), urlsplit(endpoint.url)
        if "@" in url.netloc:
            message = "the URL contains a password"
            yield Problem(field_path, message, "set `user` instead, and name a secret in `password`")
        elif endpoint.url and not has_host_and_port(url):
            yield Problem(
                field_path,
                f"{endpoint.url} has no host, or its port is invalid",
                "use a URL such as https://search.example.com:9200",
            )
        elif url.query or url.fragment:
            yield Problem(
                field_path, "the URL has a query or a fragment", 'remove the part that starts with "?" or "#"'
            )


def has_host_and_port(url: SplitResult) -> bool:
    """Return whether a URL has a host and a valid port."""
    try:
        return bool(url.hostname) and url.port != 0
    except ValueError:  # the port is not a number, or is too high
        return False


def credentials_are_complete(topology: Topology) -> Iterator[Problem]:
    """Report endpoints with incomplete or invalid credentials, or with several kinds of authentication."""
    for path, endpoint in endpoints(topology):
        set_fields = [field for field in LOGIN_FIELDS if getattr(endpoint, field)]
        if (endpoint.user is None) != (endpoint.password is None):
            missing = "user" if endpoint.password else "password"
            yield Problem(path, f"has no {missing}", f"add `{missing}`, or omit both")
        elif endpoint.user and ":" in endpoint.user:
            yield Problem(
                (*path, "user"), 'contains a ":"', "HTTP Basic authentication does not allow it; see RFC 7617"
            )
        elif len(set_fields) > 1:
            yield Problem(path, f"has both {' and '.join(set_fields)}", "keep one of them")


def secrets_use_tls(topology: Topology) -> Iterator[Problem]:
    """Report endpoints that use http:// although they have a secret or a `ca`, both of which need TLS."""
    for path, endpoint in endpoints(topology):
        if endpoint.url.startswith("http://") and (endpoint.secret or endpoint.ca):
            message = (
                "the secret would be sent in plain text" if endpoint.secret else "`ca` is unused with http://"
            )
            hint = "use https://" if endpoint.secret else "use https://, or remove `ca`"
            yield Problem((*path, endpoint.kind), message, hint)


def size_is_sufficient(topology: Topology) -> Iterator[Problem]:
    """Report a size limit that is too small to keep logs."""
    size = topology.logs.keep_size if topology.logs else None
    if size and mebibytes(size) < MIN_MEBIBYTES:
        yield Problem(
            ("logs", "keep_size"), f"{size} is too small to hold the logs", f"set at least {MIN_MEBIBYTES}m"
        )


RULES = (
    endpoints_have_one_kind,
    urls_are_plain,
    credentials_are_complete,
    secrets_use_tls,
    size_is_sufficient,
)
