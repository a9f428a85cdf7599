"""Write out the defaults of nginx that the cluster's configuration changes, so that they still apply."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace

from cluster_cli.base.addresses import is_address
from cluster_cli.operations.adopt.nginx.directives import Directive

SERVER_DEFAULTS = {"client_max_body_size": "1m"}
PROXY_DEFAULTS = {"proxy_buffering": "on", "proxy_request_buffering": "on"}
# The cluster sets these headers unless a backend's `config` does. nginx passes on what the client has sent.
HEADER_DEFAULTS = {
    "Host": "$proxy_host",
    "X-Forwarded-For": "$http_x_forwarded_for",
    "X-Forwarded-Proto": "$http_x_forwarded_proto",
}


def with_defaults(server: Directive) -> Directive:
    """Return a `server` block that sets the defaults for request sizes and for buffering."""
    defaults = SERVER_DEFAULTS | (PROXY_DEFAULTS if "proxy_pass" in server.text() else {})
    added = [
        Directive(name, (value,), None, server.source) for name, value in defaults.items() if not server.all(name)
    ]
    return replace(server, block=(*(server.block or ()), *added))


def with_target_defaults(lines: Sequence[Directive], proxy_pass: Directive) -> Iterator[Directive]:
    """Yield the directives of a location, with the defaults for headers and for the name of the target.

    The cluster renames the target of `proxy_pass`, on which `$proxy_host` and `proxy_redirect default` depend.
    """
    url = proxy_pass.args[0]
    scheme, _, host = url.partition("://")
    host = host.removesuffix(":443" if scheme == "https" else ":80")
    headers = {line.args[0].lower(): line.args[-1] for line in lines if line.name == "proxy_set_header"}
    names = {line.name for line in lines}
    added: list[tuple[str, ...]] = [
        ("proxy_set_header", name, value) for name, value in HEADER_DEFAULTS.items() if name.lower() not in headers
    ]
    # A server can redirect to the target only if it is told the target's name, or if that is its own address.
    knows_target = headers.get("host", "$proxy_host") in ("$proxy_host", host) or is_address(address_of(host))
    if knows_target and "proxy_redirect" not in names:
        added.append(("proxy_redirect", "default"))
    if names & {"proxy_ssl_server_name", "proxy_ssl_verify"} and "proxy_ssl_name" not in names:
        added.append(("proxy_ssl_name", "$proxy_host"))
    for line in (*lines, *(Directive(name, tuple(args), None, proxy_pass.source) for name, *args in added)):
        if line.words == "proxy_redirect default":
            yield replace(line, args=(f"{url}/", "/"))
        else:
            yield with_host(line, host)


def address_of(host: str) -> str:
    """Return a host without its port and brackets."""
    return host[1:].partition("]")[0] if host.startswith("[") else host.partition(":")[0]


def with_host(line: Directive, host: str) -> Directive:
    """Return a directive in which `$proxy_host` is replaced by its value."""
    args = tuple(re.sub(r"\$proxy_host\b|\$\{proxy_host\}", host, arg) for arg in line.args)
    return replace(line, args=args, block=line.block and tuple(with_host(child, host) for child in line.block))
