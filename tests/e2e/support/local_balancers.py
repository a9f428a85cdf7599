"""Run Debian's haproxy and nginx as processes on loopback, in front of servers that echo each request.

The configurations name the addresses of machines. Before they run, every address is replaced by one on loopback.
"""

import http.client
import json
import os
import re
import socket
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from typing import Any

from .command import wait_for

PACKAGES = ("haproxy", "nginx", "libnginx-mod-stream")
SERVER_ADDRESS, SERVER_PORTS = "10.0.0.21", range(8001, 8005)
CONNECTION_HEADERS = ("connection", "date", "server", "keep-alive")  # these are not part of a message
# These lines need root, or files of the installed package.
PROCESS_LINES = (
    r"^\s*(chroot|user|group|stats socket|log /dev/log|pid|include /etc/nginx/m|error_log|access_log).*"
)


@dataclass(frozen=True)
class Request:
    """A request to a port of the load balancer."""

    port: int
    path: str = "/"
    headers: Mapping[str, str] = field(default_factory=dict)
    body: bytes | None = None


class Echo(BaseHTTPRequestHandler):
    """Answers with the request. The path /moved redirects to the host that the request names."""

    protocol_version = "HTTP/1.1"
    server: "EchoServer"

    def echo(self) -> None:
        headers = [[name.lower(), value] for name, value in self.headers.items()]
        seen = [self.server.name, self.command, self.path, without_connection_headers(headers)]
        if self.path.endswith("/health") or self.command == "OPTIONS":
            self.server.checks.add(json.dumps([*seen, self.request_version]))
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        while self.headers["Transfer-Encoding"] and (size := int(self.rfile.readline(), 16)):
            self.rfile.read(size + 2)
        body = json.dumps(seen).encode()
        self.send_response(302 if self.path.endswith("/moved") else 200)
        self.send_header("Location", f"http://{self.headers['Host']}/new")
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(body * (self.command != "HEAD"))

    do_GET = do_POST = do_HEAD = do_OPTIONS = echo  # noqa: N815

    def log_message(self, *_: Any) -> None:
        """Log nothing."""


class EchoServer(ThreadingHTTPServer):
    """A server that is named after its port in the configurations, and that records health checks."""

    def __init__(self, name: int) -> None:
        super().__init__(("127.0.0.1", 0), Echo)
        self.name, self.checks = name, set[str]()

    def handle_error(self, *_: Any) -> None:
        """Ignore the resets with which haproxy ends its checks."""


def without_connection_headers(headers: list[list[str]]) -> list[list[str]]:
    """Return the headers by name. Headers with the same name keep their order."""
    return sorted((row for row in headers if row[0] not in CONNECTION_HEADERS), key=lambda row: row[0])


def unpack_programs(folder: Path) -> Path:
    """Unpack the packages, and the libraries that this machine lacks, without installing them."""
    plan = subprocess.check_output(
        ["apt-get", "--simulate", "--no-install-recommends", "install", *PACKAGES], text=True
    )
    names = {*PACKAGES, *re.findall(r"^Inst (\S+)", plan, re.MULTILINE)}
    subprocess.run(["apt-get", "-qq", "download", *names], cwd=folder, check=True, capture_output=True)
    for package in folder.glob("*.deb"):
        subprocess.run(["dpkg-deb", "--extract", package, folder], check=True)
    return folder


def free_port() -> int:
    """Return a port that is free on loopback."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


@contextmanager
def echo_servers() -> Iterator[list[EchoServer]]:
    """Run a server for each of SERVER_PORTS."""
    with ExitStack() as stack:
        servers = [stack.enter_context(EchoServer(port)) for port in SERVER_PORTS]
        for server in servers:
            Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
            stack.callback(server.shutdown)
        yield servers


@dataclass
class Bench:
    """Runs configurations one after another, on the same ports. `programs` is the result of `unpack_programs`."""

    programs: Path
    folder: Path
    servers: list[EchoServer]
    ports: dict[int, int] = field(default_factory=dict)

    def on_loopback(self, text: str) -> str:
        """Return a configuration that uses only loopback, and only files in the folder."""

        def listen(match: re.Match[str]) -> str:
            return f"{match[1]} 127.0.0.1:{self.ports.setdefault(int(match[2]), free_port())}"

        text = re.sub(r"^\s*(bind|listen) 10\.0\.0\.11:8404.*", "", text, flags=re.MULTILINE)
        text = re.sub(r"\b(bind|listen) (?:[*\d.]*:)?(\d+)", listen, text)
        for server in self.servers:
            text = text.replace(f"{SERVER_ADDRESS}:{server.name}", f"127.0.0.1:{server.server_port}")
        assert SERVER_ADDRESS not in text, text
        text = re.sub(PROCESS_LINES, "", text, flags=re.MULTILINE).replace("/etc/haproxy/", f"{self.folder}/")
        kinds = ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
        paths = "".join(f"{kind}_temp_path {self.folder}/{kind}; " for kind in kinds)
        return re.sub(r"^http \{", f"http {{ access_log off; {paths}", text, flags=re.MULTILINE)

    @contextmanager
    def running(self, engine: str, text: str) -> Iterator[None]:
        """Run haproxy or nginx with a configuration."""
        (path := self.folder / f"{engine}.conf").write_text(self.on_loopback(text))
        module = f"load_module {self.programs}/usr/lib/nginx/modules/ngx_stream_module.so;"
        process_settings = f"daemon off; master_process off; pid {self.folder}/pid; {module}"
        options = {"haproxy": ["-db", "-f", path], "nginx": ["-e", "stderr", "-g", process_settings, "-c", path]}
        libraries = ":".join(map(str, self.programs.glob("usr/lib/*-linux-*")))
        command = [self.programs / "usr/sbin" / engine, *options[engine]]
        with subprocess.Popen(command, env=os.environ | {"LD_LIBRARY_PATH": libraries}) as process:  # type: ignore[arg-type]
            try:
                wait_for(engine, lambda: process.poll() is not None or self.is_listening(), 60, every=0.02)
                assert process.poll() is None, path.read_text()
                yield
            finally:
                process.kill()

    def is_listening(self) -> bool:
        """Return whether the first port accepts connections."""
        with socket.socket() as client:
            return client.connect_ex(("127.0.0.1", next(iter(self.ports.values())))) == 0

    def send(self, request: Request) -> list[Any]:
        """Return the status, the headers and the body of the response. Built-in pages have only a status."""
        connection = http.client.HTTPConnection("127.0.0.1", self.ports[request.port], timeout=30)
        headers = {"Host": "shop.example.com", **request.headers}
        connection.request("GET" if request.body is None else "POST", request.path, request.body, headers)
        response = connection.getresponse()
        body, received = response.read().decode(), [[name.lower(), value] for name, value in response.getheaders()]
        connection.close()
        if "<html>" in body:
            return [response.status, response.getheader("Location")]
        return [response.status, without_connection_headers(received), body]
