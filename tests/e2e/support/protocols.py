"""Load balancer clients for protocols that http.client does not support."""

import socket
import ssl
import time
from contextlib import closing
from http.client import HTTPConnection

from .application import DATA, END_HEADERS, END_STREAM, HEADERS, SETTINGS, frame

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
SECONDS = 20


def request(
    address: tuple[str, int], path: str = "/", host: str = "", method: str = "GET", body: bytes | None = None
) -> tuple[int, str]:
    """Return (status, body) of a response."""
    connection = HTTPConnection(*address, timeout=SECONDS)
    try:
        connection.request(method, path, body, {"Host": host} if host else {})
        answer = connection.getresponse()
        return answer.status, answer.read().decode()
    finally:
        connection.close()


def location(address: tuple[str, int], path: str, host: str) -> str:
    """Return the URL to which a request is redirected."""
    with closing(HTTPConnection(*address, timeout=SECONDS)) as connection:
        connection.request("GET", path, headers={"Host": host})
        return connection.getresponse().getheader("Location", "")


def websocket(address: tuple[str, int], silence: float) -> bytes:
    """Open a WebSocket, stay silent for `silence` seconds, send a message, and return the echo."""
    with socket.create_connection(address, timeout=SECONDS) as connection:
        words = ("GET /chat HTTP/1.1", "Host: x", "Upgrade: websocket", "Connection: Upgrade")
        connection.sendall("\r\n".join((*words, "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==", "", "")).encode())
        assert connection.recv(4096).startswith(b"HTTP/1.1 101")
        time.sleep(silence)
        connection.sendall(b"still here")
        return connection.recv(100)


def tcp(address: tuple[str, int], silence: float, header: bytes = b"") -> bytes:
    """Return the echoes of two messages that are sent `silence` seconds apart.

    Args:
        header: A header of the PROXY protocol to send first.
    """
    with socket.create_connection(address, timeout=SECONDS) as connection:
        connection.sendall(header)
        found = b""
        for pause, text in ((0, b"hello\n"), (silence, b"still here\n")):
            time.sleep(pause)
            connection.sendall(text)
            while not found.endswith(text):
                found += connection.recv(100) or b"(closed)" + text
        return found


def events(address: tuple[str, int]) -> list[float]:
    """Return the seconds after which each event arrived."""
    began, found = time.monotonic(), []
    with socket.create_connection(address, timeout=SECONDS) as connection:
        words = ("GET /events HTTP/1.1", "Host: x", "Accept: text/event-stream", "Connection: close")
        connection.sendall("\r\n".join((*words, "", "")).encode())
        while data := connection.recv(4096):
            found += [time.monotonic() - began] * data.count(b"data:")
    return found


def grpc(
    address: tuple[str, int], path: str = "/", silence: float = 0, *, secure: bool = False
) -> tuple[bytes, bool]:
    """Return the message of a call over HTTP/2, and whether trailers followed it.

    Args:
        silence: Seconds between the beginning and the end of the request.
        secure: Whether to use TLS.
    """
    fields = b"\x83\x86\x04" + bytes([len(path)]) + path.encode()
    fields += b"\x01\x01x\x00\x0ccontent-type\x10application/grpc\x00\x02te\x08trailers"
    message = b""
    with socket.create_connection(address, timeout=SECONDS + silence) as plain:
        connection = unverified("h2").wrap_socket(plain, server_hostname="x") if secure else plain
        connection.sendall(PREFACE + frame(SETTINGS, 0, 0) + frame(HEADERS, END_HEADERS, 1, fields))
        time.sleep(silence)
        connection.sendall(frame(DATA, END_STREAM, 1, b"\x00\x00\x00\x00\x00"))
        answer = connection.makefile("rb")
        while head := answer.read(9):
            payload = answer.read(int.from_bytes(head[:3], "big"))
            message += payload if head[3] == DATA else b""
            if head[4] & END_STREAM and head[3] in (DATA, HEADERS):
                return message, head[3] == HEADERS
    return message, False


def unverified(*protocols: str) -> ssl.SSLContext:
    """Return the settings of a TLS client that accepts any certificate, and offers `protocols` by ALPN."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    if protocols:
        context.set_alpn_protocols(protocols)
    return context


def certificate(address: tuple[str, int], name: str) -> bytes:
    """Return the certificate (DER) that a client gets when it asks for a name."""
    plain = socket.create_connection(address, timeout=SECONDS)
    with unverified().wrap_socket(plain, server_hostname=name) as connection:
        return connection.getpeercert(binary_form=True) or b""


def proxied(address: tuple[str, int], client: str) -> str:
    """Send a request with a PROXY protocol header that names `client`, and return the response."""
    with socket.create_connection(address, timeout=SECONDS) as connection:
        family, server = ("TCP6", "2001:db8::1") if ":" in client else ("TCP4", address[0])
        header = f"PROXY {family} {client} {server} 5000 {address[1]}\r\n"
        connection.sendall(f"{header}GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n".encode())
        return connection.makefile().read()
