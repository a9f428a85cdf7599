#!/usr/bin/python3
"""A stand-in for Grafana, for tests that cannot download the real package.

It runs as the same account and reads the same configuration files as Grafana (see "Configure Grafana" and
"Provision Grafana" in Grafana's documentation). It supports these settings: the address and certificate, the
initial password, the data sources with their certificates, and the dashboards. It also expands `$__file{PATH}` in
values. It does not display dashboards.

Usage: grafana server --config=FILE
       grafana cli --homepath DIR --config FILE admin reset-admin-password --password-from-stdin
"""

import base64
import configparser
import json
import re
import sqlite3
import ssl
import sys
import tempfile
import urllib.request
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path


def expand_files(value):
    """Replace each `$__file{PATH}` in a value with the stripped content of the file."""
    return re.sub(r"\$__file\{([^}]+)\}", lambda match: Path(match[1]).read_text().strip(), value)


class Settings:
    """The settings in grafana.ini, and a database that has only the admin password."""

    def __init__(self, path):
        parser = configparser.RawConfigParser(strict=True)
        parser.read_string(Path(path).read_text())
        self.options = {
            name: {key: expand_files(value) for key, value in parser.items(name)} for name in parser.sections()
        }
        self.database = Path(self.options["paths"]["data"]) / "grafana.db"
        if not self.options["security"]["secret_key"]:
            sys.exit("there is no secret key")

    def password(self, new=None):
        """Return the password of admin, after setting it to `new` if given."""
        with closing(sqlite3.connect(self.database)) as database, database:
            database.execute("CREATE TABLE IF NOT EXISTS user (login TEXT PRIMARY KEY, password TEXT)")
            if new or not database.execute("SELECT 1 FROM user").fetchone():
                password = new or self.options["security"]["admin_password"]
                database.execute("REPLACE INTO user VALUES ('admin', ?)", [password])
            return database.execute("SELECT password FROM user WHERE login = 'admin'").fetchone()[0]

    def read_provisioning(self, kind):
        """Return the content of the provisioning file for data sources or dashboards."""
        return json.loads((Path(self.options["paths"]["provisioning"]) / kind / "cluster.yaml").read_text())

    def sources(self):
        """Return the data sources by uid."""
        return {source["uid"]: source for source in self.read_provisioning("datasources")["datasources"]}

    def dashboards(self):
        """Return the dashboards by uid."""
        folders = (entry["options"]["path"] for entry in self.read_provisioning("dashboards")["providers"])
        documents = (json.loads(path.read_text()) for folder in folders for path in Path(folder).glob("*.json"))
        return {entry["uid"]: entry for entry in documents}


def query(source, path):
    """Query a data source with the client certificate from its settings, and return the response body."""
    credentials = {name: expand_files(value) for name, value in source["secureJsonData"].items()}
    context = ssl.create_default_context(cadata=credentials["tlsCACert"])
    with tempfile.NamedTemporaryFile("w", suffix=".pem") as key_and_certificate:
        key_and_certificate.write(credentials["tlsClientKey"] + "\n" + credentials["tlsClientCert"] + "\n")
        key_and_certificate.flush()
        context.load_cert_chain(key_and_certificate.name)
    return urllib.request.urlopen(source["url"] + path, timeout=5, context=context).read()


class RequestHandler(BaseHTTPRequestHandler):
    """Serves the API endpoints that the tests request."""

    settings = None

    def do_GET(self):
        password = self.settings.password()
        expected = "Basic " + base64.b64encode(f"admin:{password}".encode()).decode()
        if self.path == "/api/health":
            self.respond(200, b'{"database": "ok", "version": "stand-in"}')
        elif self.headers["Authorization"] != expected:
            self.respond(401, b'{"message": "Unauthorized"}')
        else:
            self.respond_authorized()

    def respond_authorized(self):
        """Respond to a request that has the correct password."""
        if self.path == "/api/user":
            self.respond(200, b'{"id": 1, "login": "admin"}')
        elif match := re.fullmatch(r"/api/datasources/proxy/uid/([^/]+)(/api/.*)", self.path):
            self.respond(200, query(self.settings.sources()[match[1]], match[2]))
        elif match := re.fullmatch(r"/api/dashboards/uid/(.+)", self.path):
            dashboard = self.settings.dashboards().get(match[1])
            self.respond(200 if dashboard else 404, json.dumps({"dashboard": dashboard}).encode())
        else:
            self.respond(404, b"{}")

    def respond(self, status, body):
        """Send a response."""
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def serve(settings):
    """Serve requests until the process exits."""
    settings.password()
    options = settings.options["server"]
    RequestHandler.settings = settings
    server = ThreadingHTTPServer((options["http_addr"], int(options["http_port"])), RequestHandler)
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
