"""Convert the nginx configuration of one machine to a load balancer in the topology."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from cluster_cli.operations.adopt.balancer import Balancer, used_backends
from cluster_cli.operations.adopt.listening import Addresses, is_local
from cluster_cli.operations.adopt.nginx.backends import TARGET, Backends
from cluster_cli.operations.adopt.nginx.covered import (
    STATIC_FILE_DIRECTIVES,
    display_text,
    is_covered,
    leaf_directives,
    secret_warnings,
)
from cluster_cli.operations.adopt.nginx.directives import Directive, parse_config
from cluster_cli.operations.adopt.nginx.frontends import SiteOnPort, convert_frontend
from cluster_cli.operations.adopt.nginx.locations import config_field
from cluster_cli.operations.adopt.nginx.sandbox import sandbox_warnings
from cluster_cli.operations.adopt.nginx.servers import group_by_port, http_servers, is_inherited
from cluster_cli.operations.adopt.nginx.streams import convert_streams
from cluster_cli.operations.adopt.source import CopyError, ReviewNote, SourceLine, source_lines, unaccounted_lines

NOT_CONVERTED = "it is not in the topology: there is no field for it, or it has no effect"
HTTPS_PORT = 443


def nginx_balancer(files: Mapping[str, str], addresses: Addresses) -> Balancer | None:
    """Convert nginx's configuration to a load balancer. Return None if nginx forwards nothing to other machines.

    `server` blocks that do more than forward requests are copied unchanged to `config`.
    """
    notes: list[ReviewNote] = []
    main = parse_config(addresses.node, files, notes)
    http, stream = directives_in(main, "http"), directives_in(main, "stream")
    if not forwards_to_other_machines([*http, *stream], addresses):
        return None
    backends = Backends({item.args[0]: item for item in http if item.name == "upstream"}, addresses.nodes, notes)
    http_frontends, copied = convert_sites(http, backends, addresses)
    tcp_frontends, tcp_backends = convert_streams(stream, addresses, notes)
    all_frontends = {frontend_name(port): item for port, item in (http_frontends | tcp_frontends).items()}
    used = used_backends(all_frontends)
    kept_backends = {name: item for name, item in (backends.by_name | tcp_backends).items() if name in used}
    to_copy = [item for item in http if must_be_copied(item)]
    to_copy += with_upstreams(copied, to_copy if copied else [], backends.upstreams)
    notes += secret_warnings(to_copy)
    settings = {"engine": "nginx", "frontends": all_frontends, "backends": kept_backends, **config_field(to_copy)}
    notes += unconverted_notes(main, settings, notes)
    in_topology = set(source_lines(settings))
    notes += sandbox_warnings(line for line in walk_directives(main) if line.source in in_topology)
    return Balancer(addresses.node, settings, notes, ports_to_open(copied, http_frontends))


def convert_sites(
    http: Sequence[Directive], backends: Backends, addresses: Addresses
) -> tuple[dict[int, dict[str, Any]], list[Directive]]:
    """Return the frontends by port, and the `server` blocks that must be copied to `config`."""
    server_blocks = list(http_servers(http, addresses, backends.notes))
    trial, _ = convert_ports(server_blocks, Backends(backends.upstreams, backends.nodes, []), addresses, "")
    return convert_ports(
        server_blocks, backends, addresses, frontend_name(HTTPS_PORT) if HTTPS_PORT in trial else ""
    )


def unconverted_notes(
    main: Sequence[Directive], settings: Mapping[str, Any], notes: Sequence[ReviewNote]
) -> list[ReviewNote]:
    """Return review notes for the directives that would otherwise be lost silently.

    A directive would be lost if three conditions hold: it is not in the topology, it does not match a setting that
    `cluster` applies anyway, and no existing review note mentions the directive or its `server` block.
    """
    noted = {note.source for note in notes}
    noted_blocks = [block for block in walk_directives(main) if block.name == "server" and block.source in noted]
    noted_sources = {source for block in noted_blocks for source in block.sources}
    lines = [
        line
        for line in leaf_directives(main)
        if not (is_covered(line) or line.name in STATIC_FILE_DIRECTIVES or line.source in noted_sources)
    ]
    return unaccounted_lines(
        [ReviewNote(line.source, display_text(line), NOT_CONVERTED) for line in lines], settings, notes
    )


def directives_in(main: Sequence[Directive], name: str) -> list[Directive]:
    """Return the directives in the blocks with this name."""
    return [child for block in main if block.name == name for child in block.block or ()]


def must_be_copied(line: Directive) -> bool:
    """Return whether a directive in the `http` block must be copied to the load balancer's `config` field."""
    return not (
        line.name in ("server", "upstream", "access_log", "error_log") or is_inherited(line) or is_covered(line)
    )


def forwards_to_other_machines(lines: Sequence[Directive], addresses: Addresses) -> bool:
    """Return whether nginx can forward a request to another machine. If not, nginx is only a web server."""
    upstreams = {item.args[0]: item for item in lines if item.name == "upstream"}
    for line in (item for item in walk_directives(lines) if item.name.endswith("_pass") and item.args):
        target = TARGET.fullmatch(line.args[0])
        host = target["host"] if target else ""
        rows = [row.args[0] for row in upstreams[host].all("server")] if host in upstreams else [host]
        names = [
            row.removeprefix("[").partition("]")[0] if row[:1] == "[" else row.partition(":")[0] for row in rows
        ]
        if not all(is_this_machine(name, addresses) for name in names):
            return True
    return False


def is_this_machine(host: str, addresses: Addresses) -> bool:
    """Return whether an upstream host is this machine: loopback, one of its addresses, or a Unix socket."""
    return is_local(host) or host in ("", "unix") or addresses.nodes.get(host) == addresses.node


def walk_directives(lines: Sequence[Directive]) -> list[Directive]:
    """Return these directives and, recursively, all directives in their blocks."""
    return [item for line in lines for item in (line, *walk_directives(line.block or ()))]


def frontend_name(port: int) -> str:
    """Return the frontend's name for a port. The name is generated, because nginx has no named frontends."""
    return f"port-{port}"


def convert_ports(
    server_blocks: Sequence[Directive], backends: Backends, addresses: Addresses, https_frontend: str
) -> tuple[dict[int, dict[str, Any]], list[Directive]]:
    """Return the frontends by port, and the `server` blocks that must be copied to `config`.

    If a block must be copied for one port, it is copied for all its ports. The other blocks on those ports are
    then copied too.

    Args:
        server_blocks: All `server` blocks.
        https_frontend: The name of the HTTPS frontend, or "" if there is none.
    """
    ports, converted = group_by_port(server_blocks), dict[int, dict[str, Any]]()
    reasons, notes = dict[int, str](), dict[int, list[ReviewNote]]()
    for port, rows in ports.items():
        notes[port] = []
        try:
            converted[port] = convert_frontend(
                rows, replace(backends, notes=notes[port]), addresses, https_frontend
            )
        except CopyError as error:
            reasons[port] = str(error)
    while linked_ports := [
        port for port in converted if shares_server_block(ports[port], [ports[other] for other in reasons])
    ]:
        for port in linked_ports:
            del converted[port]
            reasons[port] = "one of its `server` blocks also listens on another port, whose blocks are copied"
    backends.notes += [note for port in converted for note in notes[port]]
    backends.notes += [
        ReviewNote(ports[port][0][0].source, f"server on port {port}", f"it is copied as it is: {reason}")
        for port, reason in reasons.items()
    ]
    return converted, [
        site for site in server_blocks if any(site is row[0] for port in reasons for row in ports[port])
    ]


def shares_server_block(rows: Sequence[SiteOnPort], others: Sequence[Sequence[SiteOnPort]]) -> bool:
    """Return whether a `server` block in `rows` also listens on one of the ports in `others`."""
    return any(server is row[0] for server, _ in rows for other in others for row in other)


def with_upstreams(
    servers: Sequence[Directive], others: Sequence[Directive], upstreams: Mapping[str, Directive]
) -> list[Directive]:
    """Return `server` blocks, preceded by the `upstream` blocks that they refer to.

    `others` holds further directives that can refer to an upstream, for example `map`.
    """
    words = set(re.split(r"[^\w.-]+", " ".join(block.text() for block in (*others, *servers))))
    return [block for name, block in upstreams.items() if name in words] + list(servers)


def ports_to_open(copied: Sequence[Directive], converted: Mapping[int, Any]) -> dict[int, SourceLine]:
    """Return the ports that the firewall must open for the copied `server` blocks."""
    listens = [
        (port, listen)
        for port, rows in group_by_port(copied).items()
        for _, port_listens in rows
        for listen in port_listens
    ]
    return {
        port: listen.line.source
        for port, listen in listens
        if port not in converted and not is_local(listen.address)
    }
