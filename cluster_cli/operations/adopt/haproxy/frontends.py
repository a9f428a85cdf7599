"""Convert haproxy frontends to frontends of the topology."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from cluster_cli.operations.adopt.haproxy.binds import Bind, binds, distinct, tls
from cluster_cli.operations.adopt.haproxy.covered import own_lines
from cluster_cli.operations.adopt.haproxy.lines import BACKEND, config, inherited, is_for_servers, sources_of
from cluster_cli.operations.adopt.haproxy.routes import routes
from cluster_cli.operations.adopt.haproxy.sections import Line, Section
from cluster_cli.operations.adopt.haproxy.servers import duration
from cluster_cli.operations.adopt.listening import Addresses
from cluster_cli.operations.adopt.names import renamed
from cluster_cli.operations.adopt.source import CopyError, From, Left, OmitError

HTTPS_PORT = 443
RULES = ("http-request", "redirect", "tcp-request", "use_backend")  # can handle a request before it is redirected
PLAIN = ((), ("if", "!{", "ssl_fc", "}"), ("unless", "{", "ssl_fc", "}"))  # conditions that mean "without TLS"


@dataclass(frozen=True)
class Surroundings:
    """The context that is needed to convert a frontend.

    Attributes:
        backends: The topology name for each original backend name.
        frontends: The topology name for each original frontend name.
        addresses: The addresses of the machine.
        secure: The name of the HTTPS frontend to which other frontends can redirect, or "" if there is none.
        client_timeout: The client timeout of the whole load balancer.
    """

    backends: Mapping[str, str]
    frontends: Mapping[str, str]
    addresses: Addresses
    secure: str
    client_timeout: str


def frontends(section: Section, around: Surroundings, left: list[Left]) -> dict[str, dict[str, Any]]:
    """Return a frontend for each address and port of a section.

    Raises CopyError if the topology cannot express the whole section, and OmitError if no frontend would be left.
    """
    found = distinct(list(binds(section)))
    if not found or not all(bind.port for bind in found):
        raise CopyError("a frontend needs a single port in each `bind` line")
    if section.kind == "listen" and section.has("stick-table") and tracks_clients(section):
        raise CopyError("its `stick-table` is used by rules for clients")
    notes: list[Left] = []
    heads = list(listening(found, around, notes))
    base, redirect = content(section, around, notes)
    names = names_of(around.frontends[section.name], found)
    ports = {names[bind]: head | (redirect if redirect and not bind.is_secure else base) for bind, head in heads}
    if not all("redirect" in each or each["backend"].value for each in ports.values()):
        raise CopyError("it has no `default_backend`, or that backend is copied too")
    left += notes
    return ports


def tracks_clients(section: Section) -> bool:
    """Return whether a rule of a section counts clients in a stick table."""
    return any(word.startswith("track-sc") for line in section.lines for word in line.words)


def listening(
    found: Sequence[Bind], around: Surroundings, left: list[Left]
) -> Iterator[tuple[Bind, dict[str, Any]]]:
    """Yield the addresses that a topology can have, with their fields. Raises OmitError if there are none."""
    reasons = []
    for bind in found:
        try:
            address = around.addresses.field(bind.address, bind.source, left)
        except OmitError as error:
            reasons.append(Left(bind.source, f"bind {bind.address}:{bind.port}", f"it is left out: {error}"))
            continue
        proxy = {"accept_proxy": True} if "accept-proxy" in bind.options else {}
        yield bind, {"bind": From(bind.port, bind.source), **address, **proxy, **tls(bind, left)}
    if len(reasons) == len(found):
        raise OmitError(reasons[0].why.removeprefix("it is left out: "))
    left += reasons


def content(section: Section, around: Surroundings, left: list[Left]) -> tuple[dict[str, Any], dict[str, Any]]:
    """Return the fields of a frontend that forwards requests, and those of a frontend that redirects to HTTPS.

    The second dictionary is empty if the section does not redirect plain HTTP requests.
    """
    section, names = for_clients(section), around.backends
    mode, default = section.last("mode"), section.last("default_backend")
    is_tcp = mode is None or mode.words[1] == "tcp"
    times = [line for line in section.lines if line.begins("timeout", "client")]
    same = [line for line in times if is_tcp or duration(line.words[2]) == around.client_timeout]
    section.lines = [line for line in section.lines if line not in same]
    chosen = routes(section, names)
    lines = own_lines(section.lines, left)
    redirects = [line for line in lines if around.secure and not is_tcp and is_redirect(line)]
    base: dict[str, Any] = {
        # In mode tcp, the timeout of the servers also applies to the clients.
        **({"mode": From("tcp", mode.source if mode else section.source, sources_of(same))} if is_tcp else {}),
        "backend": target(section, default, names),
        **({"routes": chosen} if chosen else {}),
    }
    rest = [line for line in lines if line not in redirects]
    if not redirects or any(line.words[0] in RULES for line in rest):
        return base | config(lines, [renamed(line.text, names, BACKEND) for line in lines]), {}
    own = config(rest, [renamed(line.text, names, BACKEND) for line in rest])
    return base | own, {"redirect": From(around.secure, redirects[0].source, sources_of(redirects))} | own


def for_clients(section: Section) -> Section:
    """Return a copy of a section with only its frontend settings, including those inherited from `defaults`."""
    copy, is_listen = section.copy(), section.kind == "listen"
    own = [line for line in section.lines if not (is_listen and is_for_servers(line)) and not line.begins("bind")]
    copy.lines, copy.inherited = [*inherited(section, servers=False), *own], []
    return copy


def target(section: Section, default: Line | None, names: Mapping[str, str]) -> From:
    """Return the backend for requests that match no route. If there is none, the result's `value` is None."""
    if default:
        return From(names.get(default.words[1]), default.source)
    return From(names.get(section.name) if section.kind == "listen" else None, section.source)


def is_redirect(line: Line) -> bool:
    """Return whether a line redirects all plain HTTP requests to HTTPS."""
    words = line.words[1:] if line.words[0] == "http-request" else line.words
    rest = words[5:] if words[3:4] == ("code",) else words[3:]
    return words[:3] == ("redirect", "scheme", "https") and rest in PLAIN


def names_of(name: str, found: Sequence[Bind]) -> dict[Bind, str]:
    """Return a different name for each address and port."""
    names: dict[Bind, str] = {}
    for bind in found:
        base = name if not names else f"{name}-{bind.port}"
        taken = sum(each == base or each.startswith(f"{base}-at-") for each in names.values())
        names[bind] = f"{base}-at-{taken + 1}" if taken else base
    return names
