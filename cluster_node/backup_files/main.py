"""Send this node's files and service snapshots to backup nodes.

GET /files?set=NAME returns a tar archive of the paths that the topology lists under NAME. If NAME stands for a
service's snapshot, the archive contains a new snapshot instead. If the archive is incomplete, the response ends
without its final chunk, so that the client can detect the failure.

This program changes nothing and has no access to the backup repository.
"""

import os
import subprocess
import sys
from collections.abc import Container, Iterator, Mapping, Sequence
from tempfile import TemporaryDirectory, TemporaryFile

from cluster_node.backup_files import patterns, prometheus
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
        elif (mount := self.settings.get("mounts", {}).get(name)) and not os.path.ismount(mount):
            self.send_json(409, {"why": f"{mount} is not mounted here"})
        elif name in self.settings["programs"]:
            self.send_snapshot(self.settings["programs"][name])
        else:
            self.send_files(paths, self.settings.get("excludes", {}).get(name, ()))

    def send_files(self, entries: Sequence[str], excludes: Sequence[str]) -> None:
        """Send the files that a set's paths and patterns select."""
        try:
            paths = select_paths(entries, excludes)
        except (OSError, RefusedError) as error:
            self.send_json(409, {"why": str(error)})
            return
        self.send_tar(paths, excludes=excludes)

    def send_snapshot(self, program: str) -> None:
        """Run a service's snapshot program, and send the snapshot that it writes."""
        with TemporaryDirectory(dir=TEMP_DIR) as folder:
            try:
                snapshots.run(program, "write", folder)
            except RefusedError as error:
                self.send_json(409, {"why": str(error)})
                return
            self.send_tar([f"{folder}/{name}" for name in os.listdir(folder)], folder)

    def send_tar(self, paths: Sequence[str], folder: str = "/", excludes: Sequence[str] = ()) -> None:
        """Send a tar archive of the paths. The names in the archive are relative to `folder`."""
        with TarProcess(paths, folder, excludes) as tar:
            self.send_stream(tar.chunks(), tar.is_complete)


def select_paths(entries: Sequence[str], excludes: Sequence[str]) -> list[str]:
    """Return the paths to archive. Raises RefusedError if one of a set's paths or patterns selects nothing."""
    selected: dict[str, None] = {}
    for entry in entries:
        found = patterns.expand(entry)
        if not found:
            raise RefusedError(f"{entry} {'matches nothing' if patterns.is_pattern(entry) else 'does not exist'}")
        included = [path for path in found if not patterns.is_excluded(path, excludes)]
        if not included:
            raise RefusedError(f"`exclude` leaves nothing of {entry}")
        selected |= dict.fromkeys(included)
    return [path for path in selected if not is_covered(path, selected)]


def is_covered(path: str, selected: Container[str]) -> bool:
    """Return whether a path is inside a selected directory.

    Raises RefusedError if a link or a mount lies between them, because the two could not be restored together.
    """
    outer = next((parent for parent in patterns.parents(path) if parent in selected), None)
    if outer is None:
        return False
    between = [parent for parent in patterns.parents(path) if len(parent) >= len(outer)]
    if any(map(os.path.islink, between)) or os.lstat(path).st_dev != os.lstat(outer).st_dev:
        raise RefusedError(f"{path} is inside {outer}, behind a link or a mount; put it into another file set")
    return True


class TarProcess:
    """A tar process that archives the given paths. It is killed at the end of the `with` block."""

    def __init__(self, paths: Sequence[str], folder: str = "/", excludes: Sequence[str] = ()) -> None:
        self.paths, self.folder, self.excludes = paths, folder, excludes

    def __enter__(self) -> "TarProcess":
        self.compaction_state = prometheus.compaction_state(self.paths)
        options = [*patterns.tar_options(self.excludes), f"--directory={self.folder}", "--null", "--files-from=-"]
        with TemporaryFile(dir=TEMP_DIR) as names:  # a pattern can match more paths than a command line holds
            names.writelines(os.fsencode(os.path.relpath(path, self.folder)) + b"\0" for path in self.paths)
            names.seek(0)
            self.process = subprocess.Popen([*TAR_COMMAND, *options], stdin=names, stdout=subprocess.PIPE)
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
