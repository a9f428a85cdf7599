"""Send files of this node, and snapshots of its services, to backup nodes.

GET /files?set=NAME returns a tar of the paths that the topology lists under that name, or of a new snapshot.
If the tar is incomplete, the response ends without its final chunk, so that the client can detect the failure.
This program changes nothing and has no access to the repository.
"""

import os
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from tempfile import TemporaryDirectory

from cluster_node.backup_files import prometheus
from cluster_node.base import snapshots
from cluster_node.base.copy_server import Request, serve
from cluster_node.base.errors import RefusedError

SETTINGS = "/etc/cluster/backup-files.json"
TEMPORARY = "/var/tmp"  # private to this service; systemd deletes it when the service stops
CHUNK = 1 << 20
# With these options, the same files always give the same archive. Owners are stored as numbers, because another
# node may not know their names.
TAR = [
    "tar", "--create", "--format=posix",
    "--pax-option=exthdr.name=%d/PaxHeaders/%f,delete=atime,delete=ctime",
    "--sort=name", "--one-file-system", "--numeric-owner", "--xattrs", "--acls", "--sparse",
    "--warning=no-file-changed", "--warning=no-file-removed",
    "--warning=no-file-ignored", "--file=-",
]  # fmt: skip
SUCCESS = (0, 1)  # exit codes of tar; 1 means that a file changed while it was read, which is normal here


class FilesRequest(Request):
    """A request for files."""

    server_version = "backup-files"

    def answer(self, path: str, parameters: Mapping[str, str]) -> None:
        """Send the files of a set, or a snapshot."""
        name = parameters.get("set", "")
        paths = self.settings["sets"].get(name)
        if path != "/files" or paths is None:
            self.send_json(404, {"why": "this node has no files with that name"})
        elif name in self.settings["programs"]:
            self.send_snapshot(self.settings["programs"][name])
        elif missing := [each for each in paths if not os.path.lexists(each)]:
            self.send_json(409, {"why": f"{missing[0]} does not exist"})
        else:
            self.send_tar(paths)

    def send_snapshot(self, program: str) -> None:
        """Run a service's snapshot program, and send the snapshot that it writes."""
        with TemporaryDirectory(dir=TEMPORARY) as folder:
            try:
                snapshots.run(program, "write", folder)
            except RefusedError as error:
                self.send_json(409, {"why": str(error)})
                return
            self.send_tar([f"{folder}/{name}" for name in os.listdir(folder)], folder)

    def send_tar(self, paths: Sequence[str], folder: str = "/") -> None:
        """Send a tar of the paths. The names in the tar are relative to `folder`."""
        with Tar(paths, folder) as tar:
            self.send_stream(tar.chunks(), tar.is_complete)


class Tar:
    """A running tar process for these paths. It is killed at the end of the block."""

    def __init__(self, paths: Sequence[str], folder: str = "/") -> None:
        self.paths, self.folder = paths, folder

    def __enter__(self) -> "Tar":
        self.compaction_state = prometheus.compaction_state(self.paths)
        names = [os.path.relpath(path, self.folder) for path in self.paths]
        self.process = subprocess.Popen([*TAR, f"--directory={self.folder}", "--", *names], stdout=subprocess.PIPE)
        assert self.process.stdout
        self.output = self.process.stdout
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()
        self.output.close()

    def chunks(self) -> Iterator[bytes]:
        """Return the bytes of the tar."""
        return iter(lambda: self.output.read(CHUNK), b"")

    def is_complete(self) -> bool:
        """Return whether the tar has all files. If it does not, log the reason."""
        paths = " ".join(self.paths)
        if (code := self.process.wait()) not in SUCCESS:
            print(f"tar of {paths} ended with code {code}", file=sys.stderr)
            return False
        if prometheus.compaction_state(self.paths) != self.compaction_state:
            print(f"Prometheus compacted a database in {paths} while it was read", file=sys.stderr)
            return False
        return True


def main() -> None:
    """Answer requests until the service stops."""
    serve(SETTINGS, FilesRequest)
