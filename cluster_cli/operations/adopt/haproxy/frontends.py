"""Convert haproxy frontends to topology frontends."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from cluster_cli.operations.adopt.haproxy.binds import Bind, distinct_binds, parse_binds, tls_fields
from cluster_cli.operations.adopt.haproxy.covered import lines_to_copy
from cluster_cli.operations.adopt.haproxy.lines import (
    BEFORE_BACKEND_NAME,
    config_field,
    inherited_lines,
    is_backend_setting,
    sources_of,
)
from cluster_cli.operations.adopt.haproxy.routes import extract_routes
from cluster_cli.operations.adopt.haproxy.sections import Line, Section
from cluster_cli.operations.adopt.haproxy.servers import convert_duration
from cluster_cli.operations.adopt.listening import Addresses
from cluster_cli.operations.adopt.names import replace_names
from cluster_cli.operations.adopt.source import CopyError, OmitError, ReviewNote, Sourced

HTTP_PORT, HTTPS_PORT = 80, 443
WIDER_ROUTE = "its route also matches the host name with a port, with a final dot, and in upper case"
# These rules can act on a request before it is redirected to HTTPS. If a section has such a rule, its redirect is
# therefore copied to `config` with the other lines, instead of becoming the topology field `redirect`.
EARLY_RULES = ("http-request", "redirect", "tcp-request", "use_backend")
# These conditions match every request without TLS.
PLAIN_HTTP_CONDITIONS = ((), ("if", "!{", "ssl_fc", "}"), ("unless", "{", "ssl_fc", "}"))


@dataclass(frozen=True)
class FrontendContext:
    """The context that is needed to convert a frontend.

    Attributes:
        backends: The topology name for each original backend name.
        http_backends: The topology names of the backends in mode http.
        frontends: The topology name for each original frontend name.
        addresses: The addresses of the machine.
        https_frontend: The name of the HTTPS frontend that redirects can point to, or "" if there is none.
        client_timeout: The client timeout of the whole load balancer.
    """

    backends: Mapping[str, str]
    http_backends: Collection[str]
    frontends: Mapping[str, str]
    addresses: Addresses
    https_frontend: str
    client_timeout: str


def convert_frontends(
    section: Section, context: FrontendContext, all_notes: list[ReviewNote]
) -> dict[str, dict[str, Any]]:
    """Return a frontend for each address and port of a section.

    Raises CopyError if the topology cannot express the whole section, and OmitError if no frontend would remain.
    """
    section_binds = distinct_binds(list(parse_binds(section)))
    if not section_binds or not all(bind.port for bind in section_binds):
        raise CopyError("a frontend needs a single port in each `bind` line")
    if section.kind == "listen" and section.has("stick-table") and tracks_clients(section):
        raise CopyError("its `stick-table` is used by rules that track clients")
    if section.kind == "frontend" and section.has("stick-table") and len(section_binds) > 1:
        raise CopyError("its ports share a `stick-table`")
    notes: list[ReviewNote] = []
    listeners = list(bind_fields(section_binds, context, notes))
    base, redirect = routing_fields(section, context, notes)
    if "mode" in base and base["backend"].value in context.http_backends:
        raise CopyError("it has mode tcp, but its backend has mode http")
    if "mode" in base and any("alpn" in bind.options for bind in section_binds):
        raise CopyError("a frontend in mode tcp has no field for `alpn`")
    names = frontend_names(context.frontends[section.name], section_binds)
    by_name = {
        names[bind]: listener | (redirect if redirect and not bind.is_secure else base)
        for bind, listener in listeners
    }
    if not all("redirect" in fields or fields["backend"].value for fields in by_name.values()):
        raise CopyError("it has no `default_backend`, or that backend is copied too")
    all_notes += notes
    return by_name


def tracks_clients(section: Section) -> bool:
    """Return whether a section has a rule that tracks clients in a stick table."""
    return any(word.startswith("track-sc") for line in section.lines for word in line.words)


def bind_fields(
    section_binds: Sequence[Bind], context: FrontendContext, notes: list[ReviewNote]
) -> Iterator[tuple[Bind, dict[str, Any]]]:
    """Yield each bind that a topology can express, with its fields. Raises OmitError if there is none."""
    omitted = []
    for bind in section_binds:
        try:
            address = context.addresses.field(bind.address, bind.source, notes)
        except OmitError as error:
            omitted.append(ReviewNote(bind.source, f"bind {bind.address}:{bind.port}", f"it is left out: {error}"))
            continue
        proxy = {"accept_proxy": True} if "accept-proxy" in bind.options else {}
        yield bind, {"bind": Sourced(bind.port, bind.source), **address, **proxy, **tls_fields(bind, notes)}
    if len(omitted) == len(section_binds):
        raise OmitError(omitted[0].why.removeprefix("it is left out: "))
    notes += omitted


def routing_fields(
    section: Section, context: FrontendContext, notes: list[ReviewNote]
) -> tuple[dict[str, Any], dict[str, Any]]:
    """Return the fields of a frontend that forwards requests, and those of a frontend that redirects to HTTPS.

    The second dictionary is empty if the section does not redirect plain HTTP requests.
    """
    has_default_ports = all(bind.port in (HTTP_PORT, HTTPS_PORT) for bind in parse_binds(section))
    section, names = frontend_part(section), context.backends
    mode, default = section.pop_last("mode"), section.pop_last("default_backend")
    is_tcp = mode is None or mode.words[1] == "tcp"
    timeouts = [line for line in section.lines if line.starts_with("timeout", "client")]
    covered_timeouts = [
        line for line in timeouts if is_tcp or convert_duration(line.words[2]) == context.client_timeout
    ]
    section.lines = [line for line in section.lines if line not in covered_timeouts]
    # A route ignores the port in the Host header, but haproxy's `hdr(host)` does not.
    host_routes = extract_routes(section, names) if has_default_ports and not is_tcp else []
    notes += [ReviewNote(route["backend"].source, "use_backend", WIDER_ROUTE) for route in host_routes]
    lines = lines_to_copy(section.lines, notes)
    redirects = [line for line in lines if context.https_frontend and not is_tcp and is_redirect(line)]
    base: dict[str, Any] = {
        # In mode tcp, the server timeout also applies to clients, so the `timeout client` lines need no field.
        **(
            {"mode": Sourced("tcp", mode.source if mode else section.source, sources_of(covered_timeouts))}
            if is_tcp
            else {"forwarded_headers": False}  # the section's own lines for these headers are copied
        ),
        "backend": default_backend(section, default, names),
        **({"routes": host_routes} if host_routes else {}),
    }
    other_lines = [line for line in lines if line not in redirects]
    if not redirects or any(line.words[0] in EARLY_RULES for line in other_lines):
        return base | config_field(
            lines, [replace_names(line.text, names, BEFORE_BACKEND_NAME) for line in lines]
        ), {}
    extra_config = config_field(
        other_lines, [replace_names(line.text, names, BEFORE_BACKEND_NAME) for line in other_lines]
    )
    return base | extra_config, {
        "redirect": Sourced(context.https_frontend, redirects[0].source, sources_of(redirects))
    } | extra_config


def frontend_part(section: Section) -> Section:
    """Return a copy of a section with only its frontend settings, including those inherited from `defaults`."""
    copy, is_listen = section.copy(), section.kind == "listen"
    frontend_lines = [
        line
        for line in section.lines
        if not (is_listen and is_backend_setting(line)) and not line.starts_with("bind")
    ]
    copy.lines, copy.inherited = [*inherited_lines(section, for_backend=False), *frontend_lines], []
    return copy


def default_backend(section: Section, default: Line | None, names: Mapping[str, str]) -> Sourced:
    """Return the backend for requests that match no route. If there is none, the result's `value` is None."""
    if default:
        return Sourced(names.get(default.words[1]), default.source)
    return Sourced(names.get(section.name) if section.kind == "listen" else None, section.source)


def is_redirect(line: Line) -> bool:
    """Return whether a line redirects all plain HTTP requests to HTTPS."""
    words = line.words[1:] if line.words[0] == "http-request" else line.words
    condition = words[5:] if words[3:4] == ("code",) else words[3:]
    return words[:3] == ("redirect", "scheme", "https") and condition in PLAIN_HTTP_CONDITIONS


def frontend_names(name: str, section_binds: Sequence[Bind]) -> dict[Bind, str]:
    """Return a unique frontend name for each address and port."""
    names: dict[Bind, str] = {}
    for bind in section_binds:
        base = name if not names else f"{name}-{bind.port}"
        taken = sum(other == base or other.startswith(f"{base}-at-") for other in names.values())
        names[bind] = f"{base}-at-{taken + 1}" if taken else base
    return names
