"""Searches for secrets on disks, in journals, and in the arguments and environment of processes."""

import re
import subprocess
import threading
import time
from collections.abc import Iterable, Iterator
from pathlib import Path

from cluster_cli.security.secrets.redact import encoded_forms

PERIOD = 0.05  # seconds between two searches
OLD_PROCESS_AGE = 20  # number of searches after which a process is read less often, to save processor time
LARGEST = 64 * 1024 * 1024
# The directories that are searched on a node. In the other directories, only the package manager writes files.
WRITABLE = ("/etc", "/var", "/root", "/home", "/srv", "/opt", "/run", "/tmp", "/dev/shm", "/usr/local")


class Canaries:
    """Known secrets (canaries) that must not appear anywhere. `needles` lists the strings to search for."""

    def __init__(self, secrets: Iterable[str]) -> None:
        self.needles = sorted({form for text in secrets for form in encoded_forms(text)})
        self._pattern = re.compile(b"|".join(re.escape(needle.encode()) for needle in self.needles))

    def found_in(self, content: bytes) -> bool:
        """Return whether `content` contains one of the secrets."""
        return self._pattern.search(content) is not None

    def search_files(self, *roots: Path) -> Iterator[Path]:
        """Yield the files at or below `roots` that contain a secret."""
        for root in roots:
            for path in [root] if root.is_file() else root.rglob("*"):
                if is_searchable_file(path) and self.found_in(path.read_bytes()):
                    yield path

    def search_node(self, container: str) -> dict[str, str]:
        """Find a lab node's files that contain a secret. Map each to its mode and owner ("640 root:_chrony")."""
        # Omit search strings that have several lines, because grep reads one pattern per line. A secret with
        # several lines is still found, because `needles` also contains its lines as separate strings.
        patterns = "\n".join(needle for needle in self.needles if "\n" not in needle)
        paths = (
            run_in_container(container, ["grep", "-rlaFs", "--devices=skip", "-f", "-", *WRITABLE], patterns)
            .decode()
            .split()
        )
        return {
            path: run_in_container(container, ["stat", "-c", "%a %U:%G", path]).decode().strip() for path in paths
        }

    def found_in_journal(self, container: str) -> bool:
        """Return whether the journal of a lab node contains a secret."""
        return self.found_in(run_in_container(container, ["journalctl", "--no-pager", "-o", "export"]))


def is_searchable_file(path: Path) -> bool:
    """Return whether a path is a regular file of less than LARGEST bytes."""
    try:
        return path.is_file() and not path.is_symlink() and path.stat().st_size < LARGEST
    except OSError:  # it was removed in the meantime
        return False


def run_in_container(container: str, command: list[str], stdin: str = "") -> bytes:
    """Run a command in a lab node with `stdin` as its input, and return the command's output."""
    argv = ["podman", "exec", "-i", container, *command]
    return subprocess.run(argv, input=stdin.encode(), capture_output=True, check=False).stdout


class ProcessWatcher:
    """Searches the arguments and environment of all processes on this machine and in its containers.

    New processes are read in every search, because they might still exec another program. Older processes are
    read once per second.

    Attributes:
        seen: Every command line and environment that was read.
        search_count: Number of searches so far.
    """

    def __init__(self) -> None:
        self.seen: set[bytes] = set()
        self.search_count = 0
        self._stopped = threading.Event()

    def __enter__(self) -> "ProcessWatcher":
        self._thread = threading.Thread(target=self._watch)
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stopped.set()
        self._thread.join()

    def _watch(self) -> None:
        ages: dict[Path, int] = {}
        while not self._stopped.is_set():
            start_time = time.monotonic()
            ages = {path: ages.get(path, 0) + 1 for path in Path("/proc").iterdir() if path.name.isdecimal()}
            for path, age in ages.items():
                if age < OLD_PROCESS_AGE or age % OLD_PROCESS_AGE == 0:
                    self.seen |= {read_proc_file(path / "cmdline"), read_proc_file(path / "environ")}
            self.search_count += 1
            self._stopped.wait(max(0.0, PERIOD - (time.monotonic() - start_time)))


def read_proc_file(path: Path) -> bytes:
    """Return the content of a process's file in /proc, or b"" if the process has exited."""
    try:
        return path.read_bytes()
    except OSError:
        return b""
