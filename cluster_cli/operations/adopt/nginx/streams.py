"""Convert the `stream` block of nginx, which forwards TCP connections, to frontends of the topology."""

from collections.abc import Sequence
from typing import Any

from cluster_cli.operations.adopt.listening import Addresses
from cluster_cli.operations.adopt.nginx.backends import Backends
from cluster_cli.operations.adopt.nginx.directives import Directive
from cluster_cli.operations.adopt.nginx.frontends import listening
from cluster_cli.operations.adopt.nginx.servers import by_port
from cluster_cli.operations.adopt.source import CopyError, From, Left


def streams(
    stream: Sequence[Directive], addresses: Addresses, left: list[Left]
) -> tuple[dict[int, dict[str, Any]], dict[str, Any]]:
    """Return the frontends by port, and the backends. `server` blocks that cannot be converted are left out."""
    upstreams = {each.args[0]: each for each in stream if each.name == "upstream"}
    backends = Backends(upstreams, addresses.nodes, left)
    found = {}
    for port, rows in by_port(each for each in stream if each.name == "server").items():
        server, _ = rows[0]
        try:
            fields = listening(rows, addresses, left)
            if fields.pop("tls", None):
                raise CopyError("it uses TLS")
            name = backends.add(server, [line for line in stream if line.name.startswith("proxy_")], "tcp")
        except CopyError as error:
            left.append(Left(server.source, f"server of port {port}", f"it is left out: {error}"))
            continue
        found[port] = {**fields, "mode": "tcp", "backend": From(f"{name}-tcp", server.source)}
    return found, {f"{name}-tcp": each for name, each in backends.found.items()}
