#!/usr/bin/python3
"""A stand-in for Grafana, for tests that cannot download the real package.

It runs as the same account and reads the same configuration files as Grafana (see "Configure Grafana" and
"Provision Grafana" in its documentation): address and certificate, `$__file{}`, the initial password, the data
sources with their certificates, and the dashboards. It does not display dashboards.

Usage: grafana server --config=FILE
       grafana cli --homepath DIR --config FILE admin reset-admin-password --password-from-stdin
"""

import base64
import configparser
import json
import re
import ssl
import sys
import tempfile
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path


def expanded(value):
    """Replace each `$__file{PATH}` in a value with the stripped content of the file."""
    return re.sub(r"\$__file\{([^}]+)\}", lambda found: Path(found[1]).read_text().strip(), value)


class Settings:
    """The settings of grafana.ini, and a database with the password."""

    def __init__(self, path):
        parser = configparser.RawConfigParser(strict=True)
        parser.read_string(Path(path).read_text())
        self.options = {
            name: {key: expanded(value) for key, value in parser.items(name)} for name in parser.sections()
        }
        self.database = Path(self.options["paths"]["data"]) / "grafana.db"
        if not self.options["security"]["secret_key"]:
            sys.exit("there is no secret key")

    def password(self, new=None):
        """Return the password of admin, after setting it to `new` if given."""
        if new or not self.database.exists():
            self.database.write_text(json.dumps({"admin": new or self.options["security"]["admin_password"]}))
        return json.loads(self.database.read_text())["admin"]

    def provisioned(self, kind):
        """Return the content of the provisioning file for data sources or dashboards."""
        return json.loads((Path(self.options["paths"]["provisioning"]) / kind / "cluster.yaml").read_text())

    def sources(self):
        """Return the data sources by uid."""
        return {each["uid"]: each for each in self.provisioned("datasources")["datasources"]}

    def dashboards(self):
        """Return the dashboards by uid."""
        folders = (each["options"]["path"] for each in self.provisioned("dashboards")["providers"])
        found = (json.loads(path.read_text()) for folder in folders for path in Path(folder).glob("*.json"))
        return {each["uid"]: each for each in found}


def query(source, path):
    """Query a data source with the client certificate from its settings, and return the response body."""
    texts = {name: expanded(value) for name, value in source["secureJsonData"].items()}
    context = ssl.create_default_context(cadata=texts["tlsCACert"])
    with tempfile.NamedTemporaryFile("w", suffix=".pem") as both:
        both.write(texts["tlsClientKey"] + "\n" + texts["tlsClientCert"] + "\n")
        both.flush()
        context.load_cert_chain(both.name)
    return urllib.request.urlopen(source["url"] + path, timeout=5, context=context).read()


class Server(BaseHTTPRequestHandler):
    """The pages that the tests request."""

    settings = None

    def do_GET(self):
        allowed = self.settings.password()
        expected = "Basic " + base64.b64encode(f"admin:{allowed}".encode()).decode()
        if self.path == "/api/health":
            self.answer(200, b'{"database": "ok", "version": "stand-in"}')
        elif self.headers["Authorization"] != expected:
            self.answer(401, b'{"message": "Unauthorized"}')
        else:
            self.answer_authorized()

    def answer_authorized(self):
        """Answer a request with the correct password."""
        if self.path == "/api/user":
            self.answer(200, b'{"id": 1, "login": "admin"}')
        elif found := re.fullmatch(r"/api/datasources/proxy/uid/([^/]+)(/api/.*)", self.path):
            self.answer(200, query(self.settings.sources()[found[1]], found[2]))
        elif found := re.fullmatch(r"/api/dashboards/uid/(.+)", self.path):
            dashboard = self.settings.dashboards().get(found[1])
            self.answer(200 if dashboard else 404, json.dumps({"dashboard": dashboard}).encode())
        else:
            self.answer(404, b"{}")

    def answer(self, status, body):
        """Send a response."""
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def serve(settings):
    """Serve requests until the process ends."""
    settings.password()
    options = settings.options["server"]
    Server.settings = settings
    server = ThreadingHTTPServer((options["http_addr"], int(options["http_port"])), Server)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(options["cert_file"], options["cert_key"])
    server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    server.serve_forever()


if __name__ == "__main__":
    if sys.argv[1] == "server":
        serve(Settings(sys.argv[2].removeprefix("--config=")))
    elif sys.argv[-2:] == ["reset-admin-password", "--password-from-stdin"]:
        Settings(sys.argv[sys.argv.index("--config") + 1]).password(sys.stdin.readline().rstrip("\n"))
    else:
        sys.exit(f"unknown: {sys.argv[1:]}")
