"""Convert the targets of nginx's `proxy_pass` (upstreams or addresses) to backends in the topology."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from cluster_cli.base.addresses import is_address
from cluster_cli.operations.adopt.names import valid_name
from cluster_cli.operations.adopt.nginx.directives import Directive
from cluster_cli.operations.adopt.nginx.locations import location_settings
from cluster_cli.operations.adopt.source import CopyError, ReviewNote, Sourced, source_lines, strip_sources

TARGET = re.compile(r"(?:(?P<scheme>https?)://)?(?P<host>\[[^]]+\]|[^:/]+)(?::(?P<port>\d+))?(?P<uri>/.*)?")
BALANCE_METHODS = {
    **{"least_conn": "leastconn", "ip_hash": "source"},
    **dict.fromkeys(("hash $remote_addr", "hash $remote_addr consistent"), "source"),
}
UPSTREAM_DIRECTIVES = ("server", "zone", "keepalive", "keepalive_requests", "keepalive_timeout")
OTHER_HASH = "the cluster uses `hash $remote_addr consistent`, so clients can move to another server once"
DEFAULT_PORTS = {"http": 80, "https": 443}


@dataclass
class Backends:
    """Collects the backends to which locations forward requests.

    Attributes:
        upstreams: The `upstream` blocks by name.
        nodes: The node name for each IP address.
        notes: Receives the notes on configuration lines that the user must review.
        by_name: The backends that have been added so far, by name.
    """

    upstreams: Mapping[str, Directive]
    nodes: Mapping[str, str]
    notes: list[ReviewNote]
    by_name: dict[str, dict[str, Any]] = field(default_factory=dict)

    def add(self, location: Directive, inherited: list[Directive], mode: str = "http") -> str:
        """Add a location's backend, and return the backend's name.

        `inherited` holds the directives that the location inherits from the enclosing `server` block.
        Raises CopyError if the topology cannot express the backend.
        """
        proxy_passes = location.all("proxy_pass")
        if not proxy_passes:
            raise CopyError("it has a block without `proxy_pass`")
        target = TARGET.fullmatch(proxy_passes[0].args[0])
        if target is None or target["uri"] or "$" in proxy_passes[0].args[0]:
            raise CopyError("its `proxy_pass` changes the request path or contains a variable")
        entry = self.servers(proxy_passes[0], target, mode) | location_settings(
            location, inherited, mode, self.notes
        )
        base = name = valid_name(target["host"], "backend")
        number = 2
        while name in self.by_name and strip_sources(self.by_name[name]) != strip_sources(entry):
            name, number = f"{base}-{number}", number + 1
        earlier_sources = source_lines(self.by_name.get(name, {}))
        port = entry["port"]
        self.by_name[name] = entry | {
            "port": Sourced(port.value, port.source, (*port.other_sources, *earlier_sources))
        }
        return name

    def servers(self, line: Directive, target: re.Match[str], mode: str) -> dict[str, Any]:
        """Return a backend with its servers. Raises CopyError if a server is not given as an IP address."""
        upstream, default_port = self.upstreams.get(target["host"]), DEFAULT_PORTS.get(target["scheme"] or "", 80)
        rows = upstream.all("server") if upstream else [Directive("server", (line.args[0],), None, line.source)]
        matches = [TARGET.fullmatch(row.args[0]) for row in rows]
        if not all(match and is_address(match["host"].strip("[]")) for match in matches):
            raise CopyError("one of its upstream servers is not given as an IP address")
        hosts = [(match["host"].strip("[]"), int(match["port"] or default_port)) for match in matches if match]
        return {
            "port": Sourced(hosts[0][1], rows[0].source, (line.source,)),
            **self.entries(hosts, rows),
            **({"mode": "tcp"} if mode == "tcp" else {}),
            **balance_field(upstream, self.notes),
            **({"tls": {"verify": False}} if target["scheme"] == "https" else {}),
        }

    def entries(self, hosts: list[tuple[str, int]], rows: list[Directive]) -> dict[str, Any]:
        """Return the fields `servers` and `backup`."""
        servers, backup = {}, []
        for number, ((host, port), row) in enumerate(zip(hosts, rows, strict=True), 1):
            name = valid_name(self.nodes.get(host, f"server{number}"))
            name = name if name not in servers else f"server{number}"
            location = {"node": self.nodes[host]} if host in self.nodes else {"address": host}
            port_field = {"port": port} if port != hosts[0][1] else {}
            servers[name] = Sourced({**location, **port_field, **server_fields(row.args[1:])}, row.source)
            backup += [name] if "backup" in row.args else []
        return {"servers": servers, **({"backup": backup} if backup else {})}


def balance_field(upstream: Directive | None, notes: list[ReviewNote]) -> dict[str, Sourced]:
    """Return the field `balance` of an upstream. Raises CopyError for a directive that has no topology field."""
    fields: dict[str, Sourced] = {}
    for line in (upstream.block or ()) if upstream else ():
        if line.words in BALANCE_METHODS:
            fields["balance"] = Sourced(BALANCE_METHODS[line.words], line.source)
            if fields["balance"].value == "source" and "consistent" not in line.args:
                notes.append(ReviewNote(line.source, line.words, OTHER_HASH))
        elif line.name not in UPSTREAM_DIRECTIVES:
            raise CopyError(f"a backend has no field for `{line.name}`")
    return fields


def server_fields(args: tuple[str, ...]) -> dict[str, Any]:
    """Return a server's fields `weight` and `options`. `options` holds the parameters that have no field."""
    weight = next((word.partition("=")[2] for word in args if word.startswith("weight=")), "1")
    covered = ("weight=", "backup")
    options = " ".join(word for word in args if not word.startswith(covered))
    return {**({"weight": int(weight)} if weight != "1" else {}), **({"options": options} if options else {})}
