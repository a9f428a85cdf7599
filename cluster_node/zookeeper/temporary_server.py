"""Run a temporary server on a restored snapshot. Clients need a TLS key that is created just for this server."""

import secrets
import socket
import subprocess
from pathlib import Path

from cluster_node.base.commands import run, stop_process
from cluster_node.base.waiting import wait_for_start
from cluster_node.zookeeper.client import ROOT, Client, ZooKeeperError
from cluster_node.zookeeper.java import server_command
from cluster_node.zookeeper.messages import identity

HOST = "127.0.0.1"
START_SECONDS, STOP_SECONDS, REPLY_SECONDS = 600.0, 60.0, 60.0
SECONDS_PER_MEGABYTE = 0.25  # further time to load the data, by the size of the heap
CONFIGURATION = """\
tickTime=1000
dataDir={folder}
serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
secureClientPort={port}
secureClientPortAddress={host}
ssl.keyStore.location={folder}/both.pem
ssl.trustStore.location={folder}/cert.pem
admin.enableServer=false
DigestAuthenticationProvider.superDigest={root}
"""


class TemporaryServer:
    """Runs a server on the files in `folder` until the `with` block ends, and provides a root session."""

    def __init__(self, folder: str, megabytes: int) -> None:
        self.folder, self.megabytes, self.password = Path(folder), megabytes, secrets.token_hex()
        with socket.create_server((HOST, 0)) as listener:
            self.port = listener.getsockname()[1]

    def __enter__(self) -> Client:
        self.write_certificate()
        root = identity(ROOT, self.password)
        text = CONFIGURATION.format(folder=self.folder, port=self.port, host=HOST, root=root)
        (self.folder / "zoo.cfg").write_text(text, encoding="utf-8")
        with (self.folder / "output").open("w", encoding="utf-8") as output:
            args = server_command(self.folder / "zoo.cfg", self.megabytes)
            self.process = subprocess.Popen(args, stdout=output, stderr=subprocess.STDOUT)
        seconds = START_SECONDS + self.megabytes * SECONDS_PER_MEGABYTE
        self.client = wait_for_start(self.process, self.connect, seconds, self.describe_start_failure)
        self.client.log_in(ROOT, self.password)
        return self.client

    def __exit__(self, *_: object) -> None:
        self.client.socket.close()
        stop_process(self.process, STOP_SECONDS)

    def write_certificate(self) -> None:
        """Write a key and a self-signed certificate. Both server and client present and trust this certificate."""
        key, certificate = self.folder / "key.pem", self.folder / "cert.pem"
        name_options = ("-subj", "/CN=test", "-addext", f"subjectAltName=IP:{HOST}")
        key_options = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes")
        run("openssl", "req", "-x509", *key_options, *name_options, "-keyout", str(key), "-out", str(certificate))
        (self.folder / "both.pem").write_text(certificate.read_text() + key.read_text(), encoding="utf-8")

    def connect(self) -> Client | None:
        """Return a session, or None if the server does not respond yet."""
        settings = {
            "addresses": {"this node": HOST},
            "port": self.port,
            "certificate": str(self.folder),
            "authority": f"{self.folder}/cert.pem",
        }
        try:
            return Client(settings, "this node", REPLY_SECONDS)
        except ZooKeeperError:
            return None

    def describe_start_failure(self) -> str:
        """Return why the server did not start, with the last line of its output."""
        lines = (self.folder / "output").read_text(encoding="utf-8", errors="replace").splitlines()
        return f"ZooKeeper does not start on the snapshot: {lines[-1] if lines else 'it wrote no log'}"
