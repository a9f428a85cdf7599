"""Searches for secrets on disks, in journals, and in the arguments and environment of processes."""

import re
import subprocess
import threading
import time
from collections.abc import Iterable, Iterator
from pathlib import Path

from cluster_cli.security.secrets.redact import notations

PERIOD = 0.05  # seconds between two searches
OLD = 20  # number of searches after which a process is read less often, to save processor time
LARGEST = 64 * 1024 * 1024
# Directories that are written to by programs other than the package manager.
WRITABLE = ("/etc", "/var", "/root", "/home", "/srv", "/opt", "/run", "/tmp", "/dev/shm", "/usr/local")


class Canaries:
    """Known secrets (canaries) that must not appear anywhere."""

    def __init__(self, secrets: Iterable[str]) -> None:
        self.needles = sorted({form for text in secrets for form in notations(text)})
        self._any = re.compile(b"|".join(re.escape(needle.encode()) for needle in self.needles))

    def found_in(self, content: bytes) -> bool:
        """Return whether `content` contains one of the secrets."""
        return self._any.search(content) is not None

    def in_files(self, *roots: Path) -> Iterator[Path]:
        """Yield the files at or below `roots` that contain a secret."""
        for root in roots:
            for path in [root] if root.is_file() else root.rglob("*"):
                if is_plain(path) and self.found_in(path.read_bytes()):
                    yield path

    def on_node(self, container: str) -> dict[str, str]:
        """Return the files of a lab node that contain a secret, with mode and owner such as "640 root:_chrony"."""
        asked = "\n".join(
            needle for needle in self.needles if "\n" not in needle
        )  # the single lines of a longer secret are already among the needles
        found = (
            inside(container, ["grep", "-rlaFs", "--devices=skip", "-f", "-", *WRITABLE], asked).decode().split()
        )
        return {path: inside(container, ["stat", "-c", "%a %U:%G", path]).decode().strip() for path in found}

    def in_journal_of(self, container: str) -> bool:
        """Return whether the journal of a lab node contains a secret."""
        return self.found_in(inside(container, ["journalctl", "--no-pager", "-o", "export"]))


def is_plain(path: Path) -> bool:
    """Return whether a path is a regular file of less than LARGEST bytes."""
    try:
        return path.is_file() and not path.is_symlink() and path.stat().st_size < LARGEST
    except OSError:  # it was removed in the meantime
        return False


def inside(container: str, command: list[str], given: str = "") -> bytes:
    """Return the output of a command in a lab node, with `given` as its standard input."""
    words = ["podman", "exec", "-i", container, *command]
    return subprocess.run(words, input=given.encode(), capture_output=True, check=False).stdout


class Watch:
    """Searches the arguments and environment of all processes on this machine and in its containers.

    New processes are read in every search, because they may start another program. Older ones are read once a
    second.

    Attributes:
        seen: Every command line and environment that was read.
        looks: Number of searches so far.
    """

    def __init__(self) -> None:
        self.seen: set[bytes] = set()
        self.looks = 0
        self._over = threading.Event()

    def __enter__(self) -> "Watch":
        self._thread = threading.Thread(target=self._watch)
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._over.set()
        self._thread.join()

    def _watch(self) -> None:
        ages: dict[Path, int] = {}
        while not self._over.is_set():
            began = time.monotonic()
            ages = {path: ages.get(path, 0) + 1 for path in Path("/proc").iterdir() if path.name.isdecimal()}
            for path, age in ages.items():
                if age < OLD or age % OLD == 0:
                    self.seen |= {shown(path / "cmdline"), shown(path / "environ")}
            self.looks += 1
            self._over.wait(max(0.0, PERIOD - (time.monotonic() - began)))


def shown(path: Path) -> bytes:
    """Return the content of a process's file in /proc, or b"" if the process has ended."""
    try:
        return path.read_bytes()
    except OSError:
        return b""
