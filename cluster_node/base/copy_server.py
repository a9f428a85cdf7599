"""An HTTPS server that sends data only to backup nodes. Both sides present certificates from the cluster's CA."""

import json
import ssl
import sys
import traceback
import urllib.parse
from collections.abc import Callable, Iterable, Mapping
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from cluster_node.base.files import read_json

HANDSHAKE_TIMEOUT = 10


class RequestHandler(BaseHTTPRequestHandler):
    """The handler of one request. Subclasses implement `respond`. `settings` holds the program's settings."""

    protocol_version, sys_version = "HTTP/1.1", ""
    timeout = 300  # seconds without data from or to the client
    disable_nagle_algorithm = True  # otherwise TCP would delay the short length line before each chunk
    settings: Mapping[str, Any] = {}
    forbidden_message = "this certificate does not belong to a backup node"
    has_responded = False

    def respond(self, path: str, parameters: Mapping[str, str]) -> None:
        """Respond to a backup node's request."""
        raise NotImplementedError

    def setup(self) -> None:
        """Complete the TLS handshake in the thread of this request, so that a slow client blocks no others."""
        self.request.settimeout(HANDSHAKE_TIMEOUT)
        self.request.do_handshake()
        super().setup()

    def do_GET(self) -> None:
        """Serve the request if the client is a backup node."""
        self.has_responded = False
        url = urllib.parse.urlsplit(self.path)
        if not set(dns_names(self.connection.getpeercert())) & set(self.settings["askers"]):
            self.send_json(403, {"why": self.forbidden_message})
            return
        try:
            self.respond(url.path, dict(urllib.parse.parse_qsl(url.query)))
        except Exception as error:
            if self.has_responded:
                raise
            traceback.print_exc()  # without a response, the client would report that this node does not answer
            self.send_json(500, {"why": f"unexpected error: {type(error).__name__}: {error}"})

    def do_POST(self) -> None:
        """Serve a request that has a body, which `respond` reads with `read_body`."""
        self.close_connection = True
        self.do_GET()

    def read_body(self) -> Any:
        """Return the request's JSON document, or an empty one if it has no body."""
        return json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or b"{}")

    def end_headers(self) -> None:
        """Send the headers. After that, no error can be sent instead."""
        self.has_responded = True
        super().end_headers()

    def send_stream(self, chunks: Iterable[bytes | memoryview], is_complete: Callable[[], bool]) -> None:
        """Send a chunked response. If the data is incomplete, omit the final chunk, so that the client notices."""
        self.send_response(200)
        self.send_header("Content-Type", "application/octet-stream")
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        self.close_connection = True
        separator = ""  # ends the previous chunk
        for chunk in chunks:
            self.wfile.write(f"{separator}{len(chunk):x}\r\n".encode())
            self.wfile.write(chunk)
            separator = "\r\n"
        if is_complete():
            self.wfile.write(f"{separator}0\r\n\r\n".encode())

    def send_json(self, code: int, document: Mapping[str, Any]) -> None:
        """Send a JSON document."""
        text = json.dumps(document).encode()
        self.send_response(code)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)


class CopyServer(ThreadingHTTPServer):
    """An HTTP server that logs each error, such as a failed handshake, in one line."""

    daemon_threads = True

    def handle_error(self, _request: object, client_address: Any) -> None:
        """Log the error that a request caused."""
        print(f"{client_address[0]}: {sys.exc_info()[1]}", file=sys.stderr)


def dns_names(certificate: Any) -> list[str]:
    """Return the DNS names in a certificate."""
    return [value for kind, value in (certificate or {}).get("subjectAltName", ()) if kind == "DNS"]


def tls_context(settings: Mapping[str, Any]) -> ssl.SSLContext:
    """Return TLS settings that require a client certificate from the cluster's CA."""
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=settings["authority"])
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    context.verify_mode = ssl.CERT_REQUIRED
    context.load_cert_chain(f"{settings['certificate']}/cert.pem", f"{settings['certificate']}/key.pem")
    return context


def serve(settings_path: str, handler: type[RequestHandler]) -> None:
    """Serve requests with the class `handler` until the process exits."""
    settings = handler.settings = read_json(settings_path)
    server = CopyServer((settings["address"], settings["port"]), handler)
    server.socket = tls_context(settings).wrap_socket(
        server.socket, server_side=True, do_handshake_on_connect=False
    )
    server.serve_forever()
