"""Convert the `server` blocks of nginx to frontends in the topology.

All `server` blocks on one port become one frontend. In the code, "site" means a `server` block.
"""

import re
from collections.abc import Sequence
from typing import Any

from cluster_cli.operations.adopt.listening import Addresses
from cluster_cli.operations.adopt.nginx.backends import Backends
from cluster_cli.operations.adopt.nginx.covered import (
    LOGGING_ADVICE,
    LOGS,
    STATIC_FILE_DIRECTIVES,
    is_covered,
    secret_warnings,
)
from cluster_cli.operations.adopt.nginx.directives import Directive
from cluster_cli.operations.adopt.nginx.locations import MOVED_TO_BACKEND, config_field, moves_to_backend
from cluster_cli.operations.adopt.nginx.names import CERTIFICATE_DIRECTIVES, host_names, tls_settings
from cluster_cli.operations.adopt.nginx.routes import route, slash_redirects
from cluster_cli.operations.adopt.nginx.servers import Listen
from cluster_cli.operations.adopt.source import CopyError, OmitError, ReviewNote, Sourced

LISTEN_PARAMETERS = ("ssl", "http2", "default_server", "default", "ipv6only=on", "ipv6only=off")
HANDLED_DIRECTIVES = (
    "listen",
    "server_name",
    "location",
    "return",
    "ssl_protocols",
    *STATIC_FILE_DIRECTIVES,
    *CERTIFICATE_DIRECTIVES,
)
TO_HTTPS = re.compile(r"return 30[1278] https://\$(host|http_host)\$request_uri")
NEEDS_OWN_SERVER = re.compile(r"\$\{?(server_name|request_filename|document_root|realpath_root)\b|proxy_store ")
REQUEST_LIMITS = (  # these directives have no effect on a redirect
    *("client_max_body_size", "client_body_timeout", "client_header_timeout", "keepalive_timeout"),
    "send_timeout",
)
SiteOnPort = tuple[Directive, list[Listen]]  # a `server` block, and its `listen` lines for one port


def convert_frontend(
    rows: Sequence[SiteOnPort], backends: Backends, addresses: Addresses, https_frontend: str
) -> dict[str, Any]:
    """Return the frontend of a port.

    Raises CopyError if one of the `server` blocks does more than forward requests to backends.

    Args:
        rows: The `server` blocks that listen on the port, each with its `listen` lines for that port.
        backends: Receives the backends to which the blocks forward requests.
        addresses: The addresses of the machine.
        https_frontend: The name of the HTTPS frontend to which this frontend can redirect, or "" if there is none.
    """
    rows = sorted(
        rows, key=lambda row: not any({"default_server", "default"} & {*item.line.args} for item in row[1])
    )
    sites = [server for server, _ in rows]
    fields = listen_fields(rows, addresses, backends.notes)
    if "tls" not in fields and https_frontend and all(is_redirect(site) for site in sites):
        returns = [line.source for site in sites for line in return_directives(site)]
        return fields | {"redirect": Sourced(https_frontend, returns[0], tuple(returns))}
    check_sites(sites, is_secure="tls" in fields)
    paths = [location_backends(site, backends) for site in sites]
    extra_config = frontend_config(sites, backends.notes)
    if fields.pop("tls", None):
        fields["tls"] = tls_settings(sites, backends.notes)
    routes = [route(path, target) for path, target in paths[0].items() if path != "/"]
    for site, item in zip(sites[1:], paths[1:], strict=True):
        routes += [{"hosts": host_names(site, sites[0]), **route(path, target)} for path, target in item.items()]
    return fields | {"backend": paths[0]["/"], **({"routes": routes} if routes else {}), **extra_config}


def check_sites(sites: Sequence[Directive], *, is_secure: bool) -> None:
    """Raise CopyError if a `server` block would behave differently as a frontend."""
    for site in sites:
        if return_directives(site):
            raise CopyError("it answers requests itself with `return`")
        if used := NEEDS_OWN_SERVER.search(site.text()):
            raise CopyError(f"`{used[0].strip()}` depends on the name or the `root` of its `server` block")
        if (site.all("if") or site.all("rewrite")) and any(map(site.all, MOVED_TO_BACKEND)):
            raise CopyError("its `add_header` or `error_page` also applies to the responses of `if` and `rewrite`")
        lines = [*site.all("listen"), *site.all("http2")]
        if not is_secure and any(
            line.words == "http2 on" or {"http2"} == {"http2", "ssl"} & {*line.args} for line in lines
        ):
            raise CopyError("it accepts HTTP/2 without TLS")


def listen_fields(rows: Sequence[SiteOnPort], addresses: Addresses, notes: list[ReviewNote]) -> dict[str, Any]:
    """Return the fields for the port and the address of a frontend.

    If clients use TLS, the result also has the marker `tls: True`. The caller replaces it with the TLS settings.
    """
    sites, listens = [server for server, _ in rows], [item for _, site_listens in rows for item in site_listens]
    unknown = [word for item in listens for word in item.line.args[1:] if word not in LISTEN_PARAMETERS]
    if unknown:
        raise CopyError(f"a frontend has no field for the `listen` parameter `{unknown[0]}`")
    try:
        fields = [addresses.field(item.address, item.line.source, notes) for item in listens]
    except OmitError as error:  # not expected: http_servers() has already removed such `listen` lines
        raise CopyError(str(error)) from error
    if any(item != fields[0] for item in fields) or len({item.is_secure for item in listens}) > 1:
        raise CopyError("its `server` blocks listen on different addresses, or only some use TLS")
    names = [line.source for site in sites for line in site.all("server_name")]
    sources = (*(item.line.source for item in listens), *names)
    tls = {"tls": True} if listens[0].is_secure else {}
    return {"bind": Sourced(listens[0].port, listens[0].line.source, sources), **fields[0], **tls}


def frontend_config(sites: Sequence[Directive], notes: list[ReviewNote]) -> dict[str, Sourced]:
    """Return the frontend's `config` field, with the directives for which the topology has no dedicated field.

    Raises CopyError if these directives differ between the `server` blocks.
    """
    to_copy = [[line for line in site.block or () if must_be_copied(line)] for site in sites]
    if any([line.text() for line in lines] != [line.text() for line in to_copy[0]] for lines in to_copy):
        raise CopyError("its `server` blocks have different settings")
    logs = [line for site in sites for line in site.block or () if line.name in LOGS and not is_covered(line)]
    notes += [ReviewNote(line.source, line.words, LOGGING_ADVICE) for line in logs]
    notes += secret_warnings(to_copy[0])
    fields = config_field([*to_copy[0], *slash_redirects(sites, notes)])
    sources = tuple(source for lines in to_copy for line in lines for source in line.sources)
    return {name: Sourced(entry.value, entry.source, sources) for name, entry in fields.items()}


def must_be_copied(line: Directive) -> bool:
    """Return whether a directive of a `server` block must be copied to the `config` field of its frontend."""
    return not (line.name in HANDLED_DIRECTIVES or line.name in LOGS or moves_to_backend(line) or is_covered(line))


def location_backends(server: Directive, backends: Backends) -> dict[str, Sourced]:
    """Return the backend for each location's path. Raises CopyError if a location cannot become a route."""
    inherited = [line for line in server.block or () if moves_to_backend(line)]
    by_path = {}
    for location in server.all("location"):
        if len(location.args) != 1 or not location.args[0].startswith("/"):
            raise CopyError(f"a route cannot express `{location.words}`")
        by_path[location.args[0]] = Sourced(backends.add(location, inherited), location.source)
    if "/" not in by_path:
        raise CopyError("it has no `location /`")
    return by_path


def return_directives(server: Directive) -> list[Directive]:
    """Return those `return` directives in a `server` block that apply to all requests."""
    blocks = server.all("location")
    nested = blocks[0].all("return") if len(blocks) == 1 and blocks[0].args == ("/",) else []
    return [*server.all("return"), *nested]


def is_redirect(server: Directive) -> bool:
    """Return whether a `server` block redirects all requests to HTTPS, and does nothing else."""
    returns = return_directives(server)
    lines = [line for line in server.block or () if must_be_copied(line) and line.name not in REQUEST_LIMITS]
    locations = server.all("location")
    is_simple = not locations or (
        len(locations) == 1 and locations[0].args == ("/",) and len(locations[0].block or ()) == 1
    )
    return len(returns) == 1 and bool(TO_HTTPS.fullmatch(returns[0].words)) and is_simple and not lines
