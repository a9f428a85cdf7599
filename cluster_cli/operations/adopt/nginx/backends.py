"""Convert the targets of nginx's `proxy_pass`, which are upstreams or addresses, to backends of the topology."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from cluster_cli.operations.adopt.names import valid_name
from cluster_cli.operations.adopt.nginx.directives import Directive
from cluster_cli.operations.adopt.nginx.locations import settings
from cluster_cli.operations.adopt.source import CopyError, From, Left, plain, source_lines
from cluster_cli.topology.fields import is_address

TARGET = re.compile(r"(?:(?P<scheme>https?)://)?(?P<host>\[[^]]+\]|[^:/]+)(?::(?P<port>\d+))?(?P<uri>/.*)?")
BALANCES = {
    **{"least_conn": "leastconn", "ip_hash": "source"},
    **dict.fromkeys(("hash $remote_addr", "hash $remote_addr consistent"), "source"),
}
UPSTREAM = ("server", "zone", "keepalive", "keepalive_requests", "keepalive_timeout")
PORTS = {"http": 80, "https": 443}


@dataclass
class Backends:
    """Collects the backends to which locations forward requests.

    Attributes:
        upstreams: The `upstream` blocks by name.
        nodes: The node name for each IP address.
        left: Receives the configuration lines that the user must review.
        found: The backends that have been added so far, by name.
    """

    upstreams: Mapping[str, Directive]
    nodes: Mapping[str, str]
    left: list[Left]
    found: dict[str, dict[str, Any]] = field(default_factory=dict)

    def add(self, location: Directive, outer: list[Directive], mode: str = "http") -> str:
        """Add the backend of a location, and return its name. Raises CopyError if the topology cannot express it.

        `outer` has the directives of the enclosing `server` block that apply to all its locations.
        """
        passes = location.all("proxy_pass")
        if not passes:
            raise CopyError("it has a block without `proxy_pass`")
        target = TARGET.fullmatch(passes[0].args[0])
        if target is None or target["uri"] or "$" in passes[0].args[0]:
            raise CopyError("its `proxy_pass` changes the path of requests, or contains a variable")
        entry = self.servers(passes[0], target, mode) | settings(location, outer, mode, self.left)
        base = name = valid_name(target["host"], "backend")
        number = 2
        while name in self.found and plain(self.found[name]) != plain(entry):
            name, number = f"{base}-{number}", number + 1
        known = source_lines(self.found.get(name, {}))
        port = entry["port"]
        self.found[name] = entry | {"port": From(port.value, port.source, (*port.more, *known))}
        return name

    def servers(self, line: Directive, target: re.Match[str], mode: str) -> dict[str, Any]:
        """Return a backend with its servers. Raises CopyError if one of them has no IP address."""
        upstream, default = self.upstreams.get(target["host"]), PORTS.get(target["scheme"] or "", 80)
        rows = upstream.all("server") if upstream else [Directive("server", (line.args[0],), None, line.source)]
        places = [TARGET.fullmatch(row.args[0]) for row in rows]
        if not all(place and is_address(place["host"].strip("[]")) for place in places):
            raise CopyError("its upstream servers are not all given as IP addresses")
        hosts = [(place["host"].strip("[]"), int(place["port"] or default)) for place in places if place]
        return {
            "port": From(hosts[0][1], rows[0].source, (line.source,)),
            **self.entries(hosts, rows),
            **({"mode": "tcp"} if mode == "tcp" else {}),
            **balance(upstream),
            **({"tls": {"verify": False}} if target["scheme"] == "https" else {}),
        }

    def entries(self, hosts: list[tuple[str, int]], rows: list[Directive]) -> dict[str, Any]:
        """Return the fields `servers` and `backup`."""
        found, backup = {}, []
        for number, ((host, port), row) in enumerate(zip(hosts, rows, strict=True), 1):
            name = valid_name(self.nodes.get(host, f"server{number}"))
            name = name if name not in found else f"server{number}"
            where = {"node": self.nodes[host]} if host in self.nodes else {"address": host}
            other = {"port": port} if port != hosts[0][1] else {}
            found[name] = From({**where, **other, **parameters(row.args[1:])}, row.source)
            backup += [name] if "backup" in row.args else []
        return {"servers": found, **({"backup": backup} if backup else {})}


def balance(upstream: Directive | None) -> dict[str, From]:
    """Return the field `balance` of an upstream. Raises CopyError for a directive that has no topology field."""
    found: dict[str, From] = {}
    for line in (upstream.block or ()) if upstream else ():
        if line.words in BALANCES:
            found["balance"] = From(BALANCES[line.words], line.source)
        elif line.name not in UPSTREAM:
            raise CopyError(f"a backend has no field for `{line.name}`")
    return found


def parameters(words: tuple[str, ...]) -> dict[str, Any]:
    """Return the weight of a server, and the parameters that the topology has no field for."""
    weight = next((word.partition("=")[2] for word in words if word.startswith("weight=")), "1")
    known = ("weight=", "max_fails=", "fail_timeout=", "backup")
    options = " ".join(word for word in words if not word.startswith(known))
    return {**({"weight": int(weight)} if weight != "1" else {}), **({"options": options} if options else {})}
