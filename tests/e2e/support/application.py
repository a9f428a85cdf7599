"""An application for tests of load balancers. It runs on a node.

Usage: python3 application.py NAME PORT [TCP_PORT H2_PORT]

PORT serves HTTP/1.1 with WebSockets and server-sent events. TCP_PORT echoes what it receives. H2_PORT serves
HTTP/2 without TLS (RFC 9113), as gRPC servers do.
"""

import sys
import time
from base64 import b64encode
from hashlib import sha1
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from socketserver import BaseRequestHandler, ThreadingTCPServer
from threading import Thread

EVENTS, PAUSE = 2, 4  # number of events, and seconds between them (longer than the tests' server_timeout)
HEADERS, DATA, SETTINGS, PING, END_STREAM, END_HEADERS, ACK = 1, 0, 4, 6, 1, 4, 1


class HttpHandler(BaseHTTPRequestHandler):
    """Pages of the application."""

    protocol_version = "HTTP/1.1"
    slow_requests = 0  # number of requests for /slow

    def log_message(self, *_: object) -> None:
        """Log nothing."""

    def do_GET(self) -> None:
        """Respond to a request."""
        if self.headers.get("Upgrade") == "websocket":
            self.upgrade()
        elif self.path == "/events":
            self.send_events()
        elif self.path == "/slow":
            HttpHandler.slow_requests += 1
            time.sleep(PAUSE)
            self.respond("late")
        elif self.path == "/slow-requests":
            self.respond(str(HttpHandler.slow_requests))
        else:
            self.respond(f"{sys.argv[1]} {self.headers.get('X-Forwarded-For', '')}")

    def do_POST(self) -> None:
        """Count the bytes of an upload."""
        remaining = length = int(self.headers["Content-Length"])
        while remaining:
            remaining -= len(self.rfile.read(min(remaining, 1 << 20)))
        self.respond(str(length))

    def respond(self, text: str) -> None:
        """Send a response with `text` as its body."""
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def upgrade(self) -> None:
        """Switch to the WebSocket protocol, and echo what the client sends."""
        self.send_response(101)
        self.send_header("Upgrade", "websocket")
        self.send_header("Connection", "Upgrade")
        self.send_header("Sec-WebSocket-Accept", websocket_accept(self.headers["Sec-WebSocket-Key"]))
        self.end_headers()
        echo(self.connection)
        self.close_connection = True

    def send_events(self) -> None:
        """Send events with pauses between them."""
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream")
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        for number in range(EVENTS):
            time.sleep(PAUSE if number else 0)
            event = f"data: {number}\n\n"
            self.wfile.write(f"{len(event):x}\r\n{event}\r\n".encode())
        self.wfile.write(b"0\r\n\r\n")


class TcpHandler(BaseRequestHandler):
    """A service that echoes what it receives, including the header of the PROXY protocol."""

    def handle(self) -> None:
        """Serve a connection."""
        echo(self.request)


class Http2Handler(BaseRequestHandler):
    """A server that responds to each request with a message and trailers, as gRPC servers do."""

    def handle(self) -> None:
        """Serve a connection. Return at once if the client sends nothing, as health checks do."""
        if not self.request.recv(24, 0x100):  # the preface, with MSG_WAITALL
            return
        self.request.sendall(frame(SETTINGS, 0, 0))
        while head := self.request.recv(9, 0x100):
            length, kind, flags = int.from_bytes(head[:3], "big"), head[3], head[4]
            payload = self.request.recv(length, 0x100) if length else b""
            if kind == SETTINGS and not flags & ACK:
                self.request.sendall(frame(SETTINGS, ACK, 0))
            if kind == PING and not flags & ACK:  # Apache waits for this before it uses a connection again
                self.request.sendall(frame(PING, ACK, 0, payload))
            if kind in (HEADERS, DATA) and flags & END_STREAM:
                stream = int.from_bytes(head[5:], "big")
                trailer = b"\x00\x0bgrpc-status\x010"
                self.request.sendall(
                    frame(HEADERS, END_HEADERS, stream, b"\x88" + b"\x00\x0ccontent-type\x10application/grpc")
                    + frame(DATA, 0, stream, b"\x00\x00\x00\x00\x05hello")
                    + frame(HEADERS, END_HEADERS | END_STREAM, stream, trailer)
                )


def websocket_accept(key: str) -> str:
    """Return the Sec-WebSocket-Accept value for a client's key (RFC 6455 section 4.2.2)."""
    return b64encode(sha1(f"{key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11".encode()).digest()).decode()


def frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    """Return an HTTP/2 frame (RFC 9113 section 4.1)."""
    return len(payload).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big") + payload


def echo(connection: object) -> None:
    """Echo everything that arrives on a connection."""
    while data := connection.recv(4096):  # type: ignore[attr-defined]
        connection.sendall(data)  # type: ignore[attr-defined]


def serve(port: int, handler: type) -> None:
    """Serve a port on all addresses."""
    server_class = ThreadingHTTPServer if handler is HttpHandler else ThreadingTCPServer
    server_class.allow_reuse_address, server_class.daemon_threads = True, True
    server_class(("", port), handler).serve_forever()


if __name__ == "__main__":
    for port, handler in zip(sys.argv[2:], (HttpHandler, TcpHandler, Http2Handler), strict=False):
        Thread(target=serve, args=(int(port), handler)).start()
