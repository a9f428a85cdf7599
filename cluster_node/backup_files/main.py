"""Send this node's files and service snapshots to backup nodes.

GET /files?set=NAME returns a tar archive of the paths that the topology lists under NAME. If NAME stands for a
service's snapshot, the archive contains a new snapshot instead. If the archive is incomplete, the response ends
without its final chunk, so that the client can detect the failure.

This program changes nothing and has no access to the backup repository.
"""

import os
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from tempfile import TemporaryDirectory

from cluster_node.backup_files import prometheus
from cluster_node.base import snapshots
from cluster_node.base.copy_server import RequestHandler, serve
from cluster_node.base.errors import RefusedError

SETTINGS_FILE = "/etc/cluster/backup-files.json"
TEMP_DIR = "/var/tmp"  # private to this service; systemd deletes it when the service stops
CHUNK_SIZE = 1 << 20
# With these options, the same files always give the same archive. Owners are stored as numbers, because another
# node may not know their names.
TAR_COMMAND = [
    "tar", "--create", "--format=posix",
    "--pax-option=exthdr.name=%d/PaxHeaders/%f,delete=atime,delete=ctime",
    "--sort=name", "--one-file-system", "--numeric-owner", "--xattrs", "--acls", "--sparse",
    "--warning=no-file-changed", "--warning=no-file-removed",
    "--warning=no-file-ignored", "--file=-",
]  # fmt: skip
TAR_OK_CODES = (0, 1)  # exit codes of tar; 1 means that a file changed while it was read, which is normal here


class FilesHandler(RequestHandler):
    """The handler of a request for a file set."""

    server_version = "backup-files"

    def respond(self, path: str, parameters: Mapping[str, str]) -> None:
        """Send the files of a set, or a snapshot."""
        name = parameters.get("set", "")
        paths = self.settings["sets"].get(name)
        if path != "/files" or paths is None:
            self.send_json(404, {"why": "this node has no file set with that name"})
        elif name in self.settings["programs"]:
            self.send_snapshot(self.settings["programs"][name])
        elif missing := [set_path for set_path in paths if not os.path.lexists(set_path)]:
            self.send_json(409, {"why": f"{missing[0]} does not exist"})
        else:
            self.send_tar(paths)

    def send_snapshot(self, program: str) -> None:
        """Run a service's snapshot program, and send the snapshot that it writes."""
        with TemporaryDirectory(dir=TEMP_DIR) as folder:
            try:
                snapshots.run(program, "write", folder)
            except RefusedError as error:
                self.send_json(409, {"why": str(error)})
                return
            self.send_tar([f"{folder}/{name}" for name in os.listdir(folder)], folder)

    def send_tar(self, paths: Sequence[str], folder: str = "/") -> None:
        """Send a tar archive of the paths. The names in the archive are relative to `folder`."""
        with TarProcess(paths, folder) as tar:
            self.send_stream(tar.chunks(), tar.is_complete)


class TarProcess:
    """A tar process that archives the given paths. It is killed at the end of the `with` block."""

    def __init__(self, paths: Sequence[str], folder: str = "/") -> None:
        self.paths, self.folder = paths, folder

    def __enter__(self) -> "TarProcess":
        self.compaction_state = prometheus.compaction_state(self.paths)
        names = [os.path.relpath(path, self.folder) for path in self.paths]
        self.process = subprocess.Popen(
            [*TAR_COMMAND, f"--directory={self.folder}", "--", *names], stdout=subprocess.PIPE
        )
        assert self.process.stdout
        self.output = self.process.stdout
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()
        self.output.close()

    def chunks(self) -> Iterator[bytes]:
        """Return the archive as an iterator of chunks."""
        return iter(lambda: self.output.read(CHUNK_SIZE), b"")

    def is_complete(self) -> bool:
        """Return whether the archive contains all files. If it does not, log the reason."""
        paths = " ".join(self.paths)
        if (code := self.process.wait()) not in TAR_OK_CODES:
            print(f"tar of {paths} exited with code {code}", file=sys.stderr)
            return False
        if prometheus.compaction_state(self.paths) != self.compaction_state:
            print(f"Prometheus compacted a database in {paths} while it was read", file=sys.stderr)
            return False
        return True


def main() -> None:
    """Serve requests until the service stops."""
    serve(SETTINGS_FILE, FilesHandler)
