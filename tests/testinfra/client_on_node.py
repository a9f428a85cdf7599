"""Send one request as a client. This file also runs on nodes that the control machine cannot reach directly."""

import base64
import http.client
import json
import socket
import ssl
import struct
import sys
from dataclasses import asdict, dataclass, field
from functools import cache

TIMEOUT = 3.0
GREETING_SECONDS = 8.0  # more than a load balancer queues a connection to a database
# The packet with which a MySQL client asks for TLS ("Protocol::SSLRequest"): the length and number of the packet,
# the flags CLIENT_PROTOCOL_41, CLIENT_SSL and CLIENT_SECURE_CONNECTION, the largest packet, and a character set.
MYSQL_TLS_REQUEST = b"\x20\0\0\x01" + struct.pack("<IIB23x", 0x200 | 0x800 | 0x8000, 1 << 24, 33)


@dataclass(frozen=True)
class Request:
    """A request over a new connection.

    Attributes:
        path: The path of the page to request, or "" to connect without sending a request.
        seconds: How long to wait for the server to close the connection. It is used only if `path` is "".
        chain: The trusted certificates in PEM format, or "" for a connection without TLS.
        name: The expected name in the server's certificate, or "" to expect the server's address.
        proxied: Whether to use the PROXY protocol.
        mysql: Whether TLS begins after the greeting of a MariaDB or MySQL server.
    """

    address: str
    port: int
    path: str = ""
    headers: dict[str, str] = field(default_factory=dict)
    seconds: float = TIMEOUT
    chain: str = ""
    name: str = ""
    proxied: bool = False
    mysql: bool = False


@dataclass(frozen=True)
class Response:
    """The response to a request.

    Attributes:
        certificate: The server's certificate in Base64, or "" without TLS.
        is_open: Whether the server kept the connection open.
    """

    certificate: str = ""
    is_open: bool = True
    status: int = 0
    headers: list[tuple[str, str]] = field(default_factory=list)
    body: str = ""


@cache
def context_trusting(chain: str) -> ssl.SSLContext:
    """Return a client TLS context that trusts only this chain."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=chain)
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    context.set_alpn_protocols(["http/1.1"])
    return context


def connect(request: Request) -> socket.socket:
    """Return a new connection. TLS certificates are checked."""
    connection = socket.create_connection((request.address, request.port), timeout=TIMEOUT)
    if request.proxied:
        (source, source_port), (target, target_port) = connection.getsockname(), connection.getpeername()
        connection.sendall(f"PROXY TCP4 {source} {target} {source_port} {target_port}\r\n".encode())
    if request.mysql:
        connection.settimeout(GREETING_SECONDS)
        if not connection.recv(4096):
            raise ConnectionError("the connection was closed before a server greeted")
        connection.sendall(MYSQL_TLS_REQUEST)
    if not request.chain:
        return connection
    return context_trusting(request.chain).wrap_socket(connection, server_hostname=request.name or request.address)


def send(request: Request) -> Response:
    """Return the response to a request. Raises OSError if there is none."""
    with connect(request) as connection:
        der = connection.getpeercert(binary_form=True) if isinstance(connection, ssl.SSLSocket) else None
        certificate = base64.b64encode(der or b"").decode()
        if not request.path:
            return Response(certificate, stays_open(connection, request.seconds))
        client = http.client.HTTPConnection(request.address, request.port)
        client.sock = connection
        client.request("GET", request.path, headers={"Connection": "close", **request.headers})
        response = client.getresponse()
        body = response.read().decode(errors="replace")
        return Response(certificate, True, response.status, response.getheaders(), body)


def stays_open(connection: socket.socket, seconds: float) -> bool:
    """Return whether a connection stays open. A load balancer closes it at once if no server is up."""
    connection.settimeout(seconds)
    try:
        return connection.recv(1) != b""
    except TimeoutError:
        return True


if __name__ == "__main__":
    try:
        print(json.dumps(asdict(send(Request(**json.loads(sys.argv[1]))))))
    except OSError as error:
        sys.exit(str(error))
