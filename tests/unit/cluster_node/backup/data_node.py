"""A data node for tests: the real file server on the loopback address, and the real restore program."""

import io
import json
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cluster_node.backup import file_sets
from cluster_node.backup_files.main import FilesHandler
from cluster_node.base.copy_server import CopyServer, tls_context
from cluster_node.base.errors import RefusedError

RUN_STEP = """import sys
from cluster_node.backup_files import exchange
from cluster_node.base import snapshots
folder = snapshots.PROGRAMS_DIR = sys.argv.pop(1)
exchange.SETTINGS_FILE, exchange.STAGING_DIR = f"{folder}/settings.json", f"{folder}/stage"
sys.exit(exchange.main())"""
MAKE_CERTIFICATE = (
    "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=bak1 "
    "-addext subjectAltName=DNS:bak1,IP:127.0.0.1 -addext keyUsage=digitalSignature,keyCertSign "
    "-keyout key.pem -out cert.pem"
)
NAME = "store"
FILE_SET = {"name": NAME, "nodes": [{"name": "n1", "address": "127.0.0.1"}], "moves": True}


@dataclass
class DataNode:
    """A node with the one set NAME. `settings` are those of its server, and `client` those of a backup node."""

    folder: Path
    settings: dict[str, Any]
    client: dict[str, Any]

    def step(self, step: str, *args: object, stdin: bytes = b"") -> Any:
        """Run a step of a restore, and return its result."""
        (self.folder / "settings.json").write_text(json.dumps(self.settings))
        command = [sys.executable, "-c", RUN_STEP, self.folder, step, NAME, *map(str, args)]
        done = subprocess.run(command, input=stdin, capture_output=True, check=False)
        if done.returncode:
            raise RefusedError(done.stderr.decode())
        return json.loads(done.stdout)


def last_archive(repository: Any, name: str = NAME) -> bytes:
    """Return the archive that a restore of the last backup gets."""
    target = io.BytesIO()
    file_sets.send(repository, name, "n1", target)
    return target.getvalue()


@contextmanager
def data_node(folder: Path, paths: list[str]) -> Iterator[DataNode]:
    """Serve these paths during the `with` block. `folder` gets the node's own files."""
    folder.mkdir()
    subprocess.run(MAKE_CERTIFICATE.split(), cwd=folder, check=True, capture_output=True)
    tls = {"certificate": str(folder), "authority": f"{folder}/cert.pem"}
    settings: dict[str, Any] = {key: {} for key in ("excludes", "programs", "mounts", "views", "objects")}
    settings |= {**tls, "askers": ["bak1"], "sets": {NAME: paths}, "other_mounts": []}
    with CopyServer(("127.0.0.1", 0), type("Handler", (FilesHandler,), {"settings": settings})) as server:
        context = tls_context(settings)
        server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        try:
            yield DataNode(folder, settings, {**tls, "files_port": server.server_address[1], "keep": {}})
        finally:
            server.shutdown()
