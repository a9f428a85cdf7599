"""Convert the `server` blocks of nginx to frontends of the topology.

All `server` blocks on one port become one frontend. In the code, a "site" is such a block.
"""

import re
from collections.abc import Sequence
from typing import Any

from cluster_cli.operations.adopt.listening import Addresses
from cluster_cli.operations.adopt.nginx.backends import Backends
from cluster_cli.operations.adopt.nginx.covered import (
    FOR_FILES,
    LOGS,
    ONLY_ERRORS,
    is_covered,
    possible_secrets,
)
from cluster_cli.operations.adopt.nginx.directives import Directive
from cluster_cli.operations.adopt.nginx.locations import config, is_outer
from cluster_cli.operations.adopt.nginx.names import CERTIFICATE, host_names, tls
from cluster_cli.operations.adopt.nginx.servers import Listen
from cluster_cli.operations.adopt.source import CopyError, From, Left, OmitError

LISTEN = ("ssl", "http2", "default_server", "default", "ipv6only=on", "ipv6only=off")
FIELDS = ("listen", "server_name", "location", "return", "ssl_protocols", *FOR_FILES, *CERTIFICATE)
TO_HTTPS = re.compile(r"return 30[1278] https://\$(host|http_host)\$request_uri")
FOR_REQUESTS = (  # without effect on a redirect
    *("client_max_body_size", "client_body_timeout", "client_header_timeout", "keepalive_timeout"),
    "send_timeout",
)
Row = tuple[Directive, list[Listen]]  # a `server` block, and its `listen` lines for one port


def frontend(rows: Sequence[Row], backends: Backends, addresses: Addresses, secure: str) -> dict[str, Any]:
    """Return the frontend of a port.

    Raises CopyError if one of the `server` blocks does more than forward requests to backends.

    Args:
        rows: The `server` blocks that listen on the port, each with its `listen` lines for that port.
        backends: Receives the backends to which the blocks forward requests.
        addresses: The addresses of the machine.
        secure: The name of the HTTPS frontend to which this frontend can redirect, or "" if there is none.
    """
    rows = sorted(rows, key=lambda row: not any("default_server" in each.line.args for each in row[1]))
    sites = [server for server, _ in rows]
    found = listening(rows, addresses, backends.left)
    if "tls" not in found and secure and all(is_redirect(site) for site in sites):
        returns = [line.source for site in sites for line in answers(site)]
        return found | {"redirect": From(secure, returns[0], tuple(returns))}
    own = own_lines(sites, backends.left)
    paths = [locations(site, backends) for site in sites]
    if found.pop("tls", None):
        found["tls"] = tls(sites, backends.left)
    routes = [{"paths": [path], "backend": target} for path, target in paths[0].items() if path != "/"]
    for site, each in zip(sites[1:], paths[1:], strict=True):
        names = {"hosts": host_names(site, sites[0])}
        routes += [
            {**names, **({"paths": [path]} if path != "/" else {}), "backend": target}
            for path, target in each.items()
        ]
    return found | {"backend": paths[0]["/"], **({"routes": routes} if routes else {}), **own}


def listening(rows: Sequence[Row], addresses: Addresses, left: list[Left]) -> dict[str, Any]:
    """Return the fields for the port and the address of a frontend.

    If clients use TLS, the result also has the marker `tls: True`. The caller replaces it with the TLS settings.
    """
    sites, found = [server for server, _ in rows], [each for _, own in rows for each in own]
    unknown = [word for each in found for word in each.line.args[1:] if word not in LISTEN]
    if unknown:
        raise CopyError(f"a frontend has no field for `{unknown[0]}` of `listen`")
    try:
        fields = [addresses.field(each.address, each.line.source, left) for each in found]
    except OmitError as error:  # not expected: servers() has already removed such `listen` lines
        raise CopyError(str(error)) from error
    if any(each != fields[0] for each in fields) or len({each.is_secure for each in found}) > 1:
        raise CopyError("its `server` blocks listen on different addresses, or only some use TLS")
    names = [line.source for site in sites for line in site.all("server_name")]
    sources = (*(each.line.source for each in found), *names)
    tls = {"tls": True} if found[0].is_secure else {}
    return {"bind": From(found[0].port, found[0].line.source, sources), **fields[0], **tls}


def own_lines(sites: Sequence[Directive], left: list[Left]) -> dict[str, From]:
    """Return the frontend's `config` field, with the directives that have no field of their own.

    Raises CopyError if these directives differ between the `server` blocks, or if a block answers with `return`.
    """
    known = [[line for line in site.block or () if must_be_copied(line)] for site in sites]
    if any([line.text() for line in lines] != [line.text() for line in known[0]] for lines in known):
        raise CopyError("its `server` blocks have different settings")
    if any(answers(site) for site in sites):
        raise CopyError("it answers requests itself with `return`")
    logs = [line for site in sites for line in site.block or () if line.name in LOGS and not is_covered(line)]
    left += [Left(line.source, line.words, ONLY_ERRORS) for line in logs]
    left += possible_secrets(known[0])
    found = config(known[0])
    more = tuple(source for lines in known for line in lines for source in line.sources)
    return {name: From(each.value, each.source, more) for name, each in found.items()}


def must_be_copied(line: Directive) -> bool:
    """Return whether a directive of a `server` block must be copied to the `config` field of its frontend."""
    return not (line.name in FIELDS or line.name in LOGS or is_outer(line) or is_covered(line))


def locations(server: Directive, backends: Backends) -> dict[str, From]:
    """Return the backend of each path. Raises CopyError if a route cannot express one of the locations."""
    outer = [line for line in server.block or () if is_outer(line)]
    found = {}
    for each in server.all("location"):
        if len(each.args) != 1 or not each.args[0].startswith("/"):
            raise CopyError(f"a route cannot express `{each.words}`")
        if not each.args[0].endswith("/") and any(is_rule(line) for line in each.block or ()):
            raise CopyError(
                f"the rules in `{each.words}` also apply to paths such as {each.args[0]}.php, "
                "which a route would not match"
            )
        found[each.args[0]] = From(backends.add(each, outer), each.source)
    if "/" not in found:
        raise CopyError("it has no `location /`")
    return found


def is_rule(line: Directive) -> bool:
    """Return whether a directive can refuse or change requests.

    `location /app` also matches /app.php, but a route for /app does not. Requests for /app.php would bypass the
    directive. So a `location` that has such a directive can become a route only if its path ends with a slash.
    """
    return not (line.name.startswith("proxy_") or line.name in ("add_header", *LOGS, *FOR_FILES))


def answers(server: Directive) -> list[Directive]:
    """Return the `return` directives of a `server` block that apply to all requests."""
    only = server.all("location")
    inner = only[0].all("return") if len(only) == 1 and only[0].args == ("/",) else []
    return [*server.all("return"), *inner]


def is_redirect(server: Directive) -> bool:
    """Return whether a `server` block redirects all requests to HTTPS, and does nothing else."""
    found = answers(server)
    lines = [line for line in server.block or () if must_be_copied(line) and line.name not in FOR_REQUESTS]
    locations = server.all("location")
    alone = not locations or (
        len(locations) == 1 and locations[0].args == ("/",) and len(locations[0].block or ()) == 1
    )
    return len(found) == 1 and bool(TO_HTTPS.fullmatch(found[0].words)) and alone and not lines
