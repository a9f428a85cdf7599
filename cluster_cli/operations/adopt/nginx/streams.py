"""Convert the `stream` block of nginx, which forwards TCP connections, to frontends in the topology."""

from collections.abc import Sequence
from typing import Any

from cluster_cli.operations.adopt.listening import Addresses
from cluster_cli.operations.adopt.nginx.backends import Backends
from cluster_cli.operations.adopt.nginx.directives import Directive
from cluster_cli.operations.adopt.nginx.frontends import listen_fields
from cluster_cli.operations.adopt.nginx.servers import group_by_port
from cluster_cli.operations.adopt.source import CopyError, ReviewNote, Sourced


def convert_streams(
    stream: Sequence[Directive], addresses: Addresses, notes: list[ReviewNote]
) -> tuple[dict[int, dict[str, Any]], dict[str, Any]]:
    """Return the frontends by port, and the backends. `server` blocks that cannot be converted are left out."""
    upstreams = {item.args[0]: item for item in stream if item.name == "upstream"}
    backends = Backends(upstreams, addresses.nodes, notes)
    frontends = {}
    for port, rows in group_by_port(item for item in stream if item.name == "server").items():
        server, _ = rows[0]
        try:
            fields = listen_fields(rows, addresses, notes)
            if fields.pop("tls", None):
                raise CopyError("it uses TLS")
            name = backends.add(server, [line for line in stream if line.name.startswith("proxy_")], "tcp")
        except CopyError as error:
            notes.append(ReviewNote(server.source, f"server on port {port}", f"it is left out: {error}"))
            continue
        frontends[port] = {**fields, "mode": "tcp", "backend": Sourced(f"{name}-tcp", server.source)}
    return frontends, {f"{name}-tcp": item for name, item in backends.by_name.items()}
