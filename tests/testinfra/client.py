"""Send requests to the cluster as a client does, without a proxy."""

import base64
import json
import socket
from dataclasses import asdict, dataclass
from email.message import Message
from functools import cache
from pathlib import Path
from typing import Any

import client_on_node
from client_on_node import Request, Response
from tls import Tls

from cluster_cli.contract.connection import SSH_PORT
from cluster_cli.nodes.collect import Program, collect

SOURCE = Path(client_on_node.__file__).read_text()
RESPONSE_TIMEOUT = 4.0  # seconds within which a healthy cluster responds
HANDSHAKE_WAIT = 0.01  # seconds to keep a connection open if only the TLS handshake matters


@dataclass(frozen=True)
class HttpResponse:
    """An HTTP response. `server` is the node that its X-Served-By header names, or "" without that header."""

    status: int
    headers: Message
    body: str

    @property
    def server(self) -> str:
        return str(self.headers.get("X-Served-By", ""))


def is_reachable(node: Any) -> bool:
    """Return whether this machine can reach a node's address directly.

    A working SSH connection does not prove that, because SSH might use another address or a jump host.
    """
    has_jump = any(option in node.vars["ansible_ssh_common_args"] for option in ("ProxyJump=", "ProxyCommand="))
    direct = node.vars["ansible_host"] == node.address and not has_jump
    return direct or any(port_responds(node.address, port) for port in {SSH_PORT, node.vars["ansible_port"]})


@cache
def port_responds(address: str, port: int) -> bool:
    """Return whether a port responds to this machine at all. A refused connection counts as a response."""
    try:
        socket.create_connection((address, port), timeout=1).close()
    except ConnectionRefusedError:
        return True
    except OSError:
        return False
    return True


def has_route(address: str) -> bool:
    """Return whether this machine has a route to an address. Control machines often have no IPv6."""
    with socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_DGRAM) as probe:
        try:
            probe.connect((address, 9))
        except OSError:
            return False
    return True


def send(node: Any, request: Request) -> Response:
    """Send a request to a service of a node, and return the response. Raises OSError if there is none.

    The request is sent from this machine, or from the node itself if this machine cannot reach the node.
    """
    if is_reachable(node):
        return client_on_node.send(request)
    outcome = collect(node, {"response": Program(SOURCE, (json.dumps(asdict(request)),))})["response"]
    if outcome.rc != 0:
        raise OSError(f"{request.address}:{request.port}, tried from {node.name}: {outcome.stderr.strip()}")
    return Response(**json.loads(outcome.stdout))


def get(
    node: Any,
    address: str,
    port: int,
    path: str = "/",
    tls_settings: Tls | None = None,
    *,
    proxied: bool = False,
    **headers: str,
) -> HttpResponse:
    """Request a page over a new connection."""
    tls_fields = asdict(tls_settings) if tls_settings else {}
    response = send(node, Request(address, port, path, headers, proxied=proxied, **tls_fields))
    message = Message()
    for name, value in response.headers:
        message[name] = value
    return HttpResponse(response.status, message, response.body)


def fetch_certificate(node: Any, address: str, port: int, tls_settings: Tls, *, proxied: bool = False) -> bytes:
    """Verify the server's certificate, and return it."""
    request = Request(address, port, seconds=HANDSHAKE_WAIT, proxied=proxied, **asdict(tls_settings))
    return base64.b64decode(send(node, request).certificate)


def stays_open(
    node: Any, address: str, port: int, tls_settings: Tls | None, seconds: float, *, proxied: bool = False
) -> bool:
    """Return whether a connection stays open. A load balancer closes it at once if no backend server is up."""
    tls_fields = asdict(tls_settings) if tls_settings else {}
    return send(node, Request(address, port, seconds=seconds, proxied=proxied, **tls_fields)).is_open


def application_fault(status: int) -> str:
    """Describe an application's problem, based on the HTTP status that its proxy returned."""
    return "does not answer: install or start it" if status in (502, 503, 504) else f"answers with status {status}"
