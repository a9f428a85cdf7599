"""An application with metrics, a web server and a mail server, which a test runs on a node.

Usage: mock_destinations.py FOLDER NODE. A node whose name begins with "app" runs the application, and any other
node the servers. The folder has cert.pem and key.pem. Requests and mails are appended to its file `received`. The
metric shop_queue_length has the value in its file `queue`.
"""

import json
import socketserver
import ssl
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

METRICS_PORT, TLS_PORT, HOOK_PORT, MAIL_PORT = 8000, 8443, 8080, 2525
TOKEN = "a-token-for-metrics"


def record(to: str, text: str) -> None:
    with Path(sys.argv[1], "received").open("a") as file:
        file.write(json.dumps({"to": to, "text": text}) + "\n")


class Web(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        expected = ("/private?format=text", f"Bearer {TOKEN}")
        if isinstance(self.connection, ssl.SSLSocket) and (self.path, self.headers["Authorization"]) != expected:
            self.send_error(401)
        else:
            self.answer(f"shop_queue_length {Path(sys.argv[1], 'queue').read_text()}")

    def do_POST(self) -> None:
        record(self.path, self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.answer("ok")

    def answer(self, text: str) -> None:
        self.send_response(200)
        self.send_header("Content-Type", "text/plain")
        self.end_headers()
        self.wfile.write(text.encode())


class Mail(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        recipients = []
        self.wfile.write(b"220 ready\r\n")
        for line in self.rfile:
            if line.startswith(b"RCPT"):
                recipients.append(line.decode().split("<")[1].split(">")[0])
            elif line.startswith(b"DATA"):
                self.wfile.write(b"354 go on\r\n")
                text = b"".join(iter(self.rfile.readline, b".\r\n")).decode()
                for recipient in recipients:
                    record(recipient, text)
            self.wfile.write(b"221 bye\r\n" if line.startswith(b"QUIT") else b"250 ok\r\n")


def application() -> list[socketserver.BaseServer]:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(Path(sys.argv[1], "cert.pem"), Path(sys.argv[1], "key.pem"))
    private = ThreadingHTTPServer(("", TLS_PORT), Web)
    private.socket = context.wrap_socket(private.socket, server_side=True)
    return [private, ThreadingHTTPServer(("", METRICS_PORT), Web)]


def destinations() -> list[socketserver.BaseServer]:
    mail = socketserver.ThreadingTCPServer(("127.0.0.1", MAIL_PORT), Mail)
    return [mail, ThreadingHTTPServer(("127.0.0.1", HOOK_PORT), Web)]


def main() -> None:
    for server in application() if sys.argv[2].startswith("app") else destinations():
        threading.Thread(target=server.serve_forever, daemon=True).start()
    threading.Event().wait()


if __name__ == "__main__":
    main()
