"""Clients that test load balancers, mostly with protocols that http.client does not support."""

import socket
import ssl
import time
from contextlib import closing
from http.client import HTTPConnection

from .application import DATA, END_HEADERS, END_STREAM, HEADERS, SETTINGS, frame

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
TIMEOUT = 20


def request(
    address: tuple[str, int], path: str = "/", host: str = "", method: str = "GET", body: bytes | None = None
) -> tuple[int, str]:
    """Return (status, body) of a response."""
    connection = HTTPConnection(*address, timeout=TIMEOUT)
    try:
        connection.request(method, path, body, {"Host": host} if host else {})
        response = connection.getresponse()
        return response.status, response.read().decode()
    finally:
        connection.close()


def redirect_location(address: tuple[str, int], path: str, host: str) -> str:
    """Return the URL to which a request is redirected."""
    with closing(HTTPConnection(*address, timeout=TIMEOUT)) as connection:
        connection.request("GET", path, headers={"Host": host})
        return connection.getresponse().getheader("Location", "")


def websocket(address: tuple[str, int], idle_seconds: float) -> bytes:
    """Open a WebSocket, stay silent for `idle_seconds` seconds, send a message, and return the echo."""
    with socket.create_connection(address, timeout=TIMEOUT) as connection:
        lines = ("GET /chat HTTP/1.1", "Host: x", "Upgrade: websocket", "Connection: Upgrade")
        connection.sendall("\r\n".join((*lines, "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==", "", "")).encode())
        assert connection.recv(4096).startswith(b"HTTP/1.1 101")
        time.sleep(idle_seconds)
        connection.sendall(b"still here")
        return connection.recv(100)


def tcp(address: tuple[str, int], idle_seconds: float, header: bytes = b"") -> bytes:
    """Return the echoes of two messages that are sent `idle_seconds` seconds apart.

    Args:
        header: A header of the PROXY protocol to send first.
    """
    with socket.create_connection(address, timeout=TIMEOUT) as connection:
        connection.sendall(header)
        received = b""
        for pause, text in ((0, b"hello\n"), (idle_seconds, b"still here\n")):
            time.sleep(pause)
            connection.sendall(text)
            while not received.endswith(text):
                received += connection.recv(100) or b"(closed)" + text
        return received


def event_times(address: tuple[str, int]) -> list[float]:
    """Return the seconds after which each event arrived."""
    start_time, arrivals = time.monotonic(), []
    with socket.create_connection(address, timeout=TIMEOUT) as connection:
        lines = ("GET /events HTTP/1.1", "Host: x", "Accept: text/event-stream", "Connection: close")
        connection.sendall("\r\n".join((*lines, "", "")).encode())
        while data := connection.recv(4096):
            arrivals += [time.monotonic() - start_time] * data.count(b"data:")
    return arrivals


def grpc(
    address: tuple[str, int], path: str = "/", idle_seconds: float = 0, *, secure: bool = False
) -> tuple[bytes, bool]:
    """Return the message of a call over HTTP/2, and whether trailers followed it.

    Args:
        idle_seconds: Seconds between the beginning and the end of the request.
        secure: Whether to use TLS.
    """
    fields = b"\x83\x86\x04" + bytes([len(path)]) + path.encode()
    fields += b"\x01\x01x\x00\x0ccontent-type\x10application/grpc\x00\x02te\x08trailers"
    message = b""
    with socket.create_connection(address, timeout=TIMEOUT + idle_seconds) as plain:
        connection = unverified_context("h2").wrap_socket(plain, server_hostname="x") if secure else plain
        connection.sendall(PREFACE + frame(SETTINGS, 0, 0) + frame(HEADERS, END_HEADERS, 1, fields))
        time.sleep(idle_seconds)
        connection.sendall(frame(DATA, END_STREAM, 1, b"\x00\x00\x00\x00\x00"))
        response = connection.makefile("rb")
        while head := response.read(9):
            payload = response.read(int.from_bytes(head[:3], "big"))
            message += payload if head[3] == DATA else b""
            if head[4] & END_STREAM and head[3] in (DATA, HEADERS):
                return message, head[3] == HEADERS
    return message, False


def unverified_context(*protocols: str) -> ssl.SSLContext:
    """Return the settings of a TLS client that accepts any certificate, and offers `protocols` by ALPN."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    if protocols:
        context.set_alpn_protocols(protocols)
    return context


def certificate(address: tuple[str, int], name: str) -> bytes:
    """Return the certificate (DER) that the server presents for a server name (SNI)."""
    plain = socket.create_connection(address, timeout=TIMEOUT)
    with unverified_context().wrap_socket(plain, server_hostname=name) as connection:
        return connection.getpeercert(binary_form=True) or b""


def proxied_request(address: tuple[str, int], client: str) -> str:
    """Send a request with a PROXY protocol header that names `client`, and return the response."""
    with socket.create_connection(address, timeout=TIMEOUT) as connection:
        family, server = ("TCP6", "2001:db8::1") if ":" in client else ("TCP4", address[0])
        header = f"PROXY {family} {client} {server} 5000 {address[1]}\r\n"
        connection.sendall(f"{header}GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n".encode())
        return connection.makefile().read()
