"""Convert the nginx configuration of one machine to a load balancer of the topology."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from cluster_cli.operations.adopt.balancer import Balancer, used_backends
from cluster_cli.operations.adopt.listening import Addresses, is_local
from cluster_cli.operations.adopt.nginx.backends import TARGET, Backends
from cluster_cli.operations.adopt.nginx.covered import FOR_FILES, is_covered, leaves, possible_secrets, shown
from cluster_cli.operations.adopt.nginx.directives import Directive, read
from cluster_cli.operations.adopt.nginx.frontends import Row, frontend
from cluster_cli.operations.adopt.nginx.locations import config
from cluster_cli.operations.adopt.nginx.sandbox import outside_sandbox
from cluster_cli.operations.adopt.nginx.servers import by_port, is_inherited, servers
from cluster_cli.operations.adopt.nginx.streams import streams
from cluster_cli.operations.adopt.source import CopyError, Left, SourceLine, source_lines, unexpressed

FORGOTTEN = "it is not in the topology: there is no field for it, or it has no effect"
HTTPS_PORT = 443


def nginx_balancer(files: Mapping[str, str], addresses: Addresses) -> Balancer | None:
    """Convert nginx's configuration to a load balancer. Return None if it forwards nothing to other machines.

    `server` blocks that do more than forward requests are copied unchanged to `config`.
    """
    left: list[Left] = []
    main = read(addresses.node, files, left)
    http, stream = inner(main, "http"), inner(main, "stream")
    if not forwards_to_other_machines([*http, *stream], addresses):
        return None
    backends = Backends({each.args[0]: each for each in http if each.name == "upstream"}, addresses.nodes, left)
    found, copied = sites(http, backends, addresses)
    passed, more = streams(stream, addresses, left)
    fronts = {name_of(port): each for port, each in (found | passed).items()}
    used = used_backends(fronts)
    kept = {name: each for name, each in (backends.found | more).items() if name in used}
    own = [each for each in http if must_be_copied(each)]
    own += with_upstreams(copied, own if copied else [], backends.upstreams)
    left += possible_secrets(own)
    settings = {"engine": "nginx", "frontends": fronts, "backends": kept, **config(own)}
    left += forgotten(main, settings, left)
    in_topology = set(source_lines(settings))
    left += outside_sandbox(line for line in everything(main) if line.source in in_topology)
    return Balancer(addresses.node, settings, left, opened(copied, found))


def sites(
    http: Sequence[Directive], backends: Backends, addresses: Addresses
) -> tuple[dict[int, dict[str, Any]], list[Directive]]:
    """Return the frontends by port, and the `server` blocks that must be copied to `config`."""
    known = list(servers(http, addresses, backends.left))
    first, _ = frontends(known, Backends(backends.upstreams, backends.nodes, []), addresses, "")
    return frontends(known, backends, addresses, name_of(HTTPS_PORT) if HTTPS_PORT in first else "")


def forgotten(main: Sequence[Directive], settings: Mapping[str, Any], left: Sequence[Left]) -> list[Left]:
    """Return the directives that would be lost unnoticed.

    These directives are not in the topology, and the cluster does not make the same setting anyway. `left` reports
    neither them nor their `server` block.
    """
    listed = {row.source for row in left}
    whole = [each for each in everything(main) if each.name == "server" and each.source in listed]
    known = {source for each in whole for source in each.sources}
    lines = [
        line for line in leaves(main) if not (is_covered(line) or line.name in FOR_FILES or line.source in known)
    ]
    return unexpressed([Left(line.source, shown(line), FORGOTTEN) for line in lines], settings, left)


def inner(main: Sequence[Directive], name: str) -> list[Directive]:
    """Return the directives in the blocks with this name."""
    return [each for block in main if block.name == name for each in block.block or ()]


def must_be_copied(line: Directive) -> bool:
    """Return whether a directive of `http` must be copied."""
    return not (
        line.name in ("server", "upstream", "access_log", "error_log") or is_inherited(line) or is_covered(line)
    )


def forwards_to_other_machines(lines: Sequence[Directive], addresses: Addresses) -> bool:
    """Return whether nginx can forward a request to another machine. If not, it is only a local web server."""
    upstreams = {each.args[0]: each for each in lines if each.name == "upstream"}
    for line in (each for each in everything(lines) if each.name.endswith("_pass") and each.args):
        target = TARGET.fullmatch(line.args[0])
        host = target["host"] if target else ""
        rows = [row.args[0] for row in upstreams[host].all("server")] if host in upstreams else [host]
        names = [
            row.removeprefix("[").partition("]")[0] if row[:1] == "[" else row.partition(":")[0] for row in rows
        ]
        if not all(is_here(name, addresses) for name in names):
            return True
    return False


def is_here(host: str, addresses: Addresses) -> bool:
    """Return whether an upstream host is this machine: a loopback address, its own address, or a Unix socket."""
    return is_local(host) or host in ("", "unix") or addresses.nodes.get(host) == addresses.node


def everything(lines: Sequence[Directive]) -> list[Directive]:
    """Return these directives and, recursively, all directives in their blocks."""
    return [found for line in lines for found in (line, *everything(line.block or ()))]


def name_of(port: int) -> str:
    """Return the frontend name for a port. nginx itself has no names for ports."""
    return f"port-{port}"


def frontends(
    known: Sequence[Directive], backends: Backends, addresses: Addresses, secure: str
) -> tuple[dict[int, dict[str, Any]], list[Directive]]:
    """Return the frontends by port, and the `server` blocks that must be copied to `config`.

    If a block must be copied for one port, it is copied for all its ports, and so are the other blocks on those
    ports.

    Args:
        known: All `server` blocks.
        secure: The name of the HTTPS frontend, or "" if there is none.
    """
    ports, found = by_port(known), dict[int, dict[str, Any]]()
    reasons, notes = dict[int, str](), dict[int, list[Left]]()
    for port, rows in ports.items():
        notes[port] = []
        try:
            found[port] = frontend(rows, replace(backends, left=notes[port]), addresses, secure)
        except CopyError as error:
            reasons[port] = str(error)
    while together := [port for port in found if shares(ports[port], [ports[each] for each in reasons])]:
        for port in together:
            del found[port]
            reasons[port] = "one of its `server` blocks also listens on a port that is copied"
    backends.left += [note for port in found for note in notes[port]]
    backends.left += [
        Left(ports[port][0][0].source, f"server of port {port}", f"it is copied as it is: {why}")
        for port, why in reasons.items()
    ]
    return found, [site for site in known if any(site is row[0] for port in reasons for row in ports[port])]


def shares(rows: Sequence[Row], others: Sequence[Sequence[Row]]) -> bool:
    """Return whether a `server` block in `rows` also listens on one of the ports in `others`."""
    return any(server is row[0] for server, _ in rows for other in others for row in other)


def with_upstreams(
    servers: Sequence[Directive], others: Sequence[Directive], upstreams: Mapping[str, Directive]
) -> list[Directive]:
    """Return `server` blocks, preceded by the `upstream` blocks that they refer to.

    `others` are further directives that can refer to an upstream, for example `map`.
    """
    words = set(re.split(r"[^\w.-]+", " ".join(each.text() for each in (*others, *servers))))
    return [each for name, each in upstreams.items() if name in words] + list(servers)


def opened(copied: Sequence[Directive], found: Mapping[int, Any]) -> dict[int, SourceLine]:
    """Return the ports of copied `server` blocks, which the firewall must open."""
    listens = [(port, each) for port, rows in by_port(copied).items() for _, own in rows for each in own]
    return {port: each.line.source for port, each in listens if port not in found and not is_local(each.address)}
