"""Read the data streams and messages of child processes."""

import hashlib
import subprocess
import tarfile
import threading
from typing import IO, cast

from cluster_node.backup.restic_errors import is_stack_trace

CHUNK_SIZE = 1 << 20
MAX_KEPT_LINES = 20


class HashingReader:
    """A stream that counts and hashes its bytes while they are read."""

    def __init__(self, stream: IO[bytes]) -> None:
        self.stream, self.hash, self.count = stream, hashlib.sha256(), 0

    def read(self, size: int = CHUNK_SIZE) -> bytes:
        """Return the next bytes."""
        chunk = self.stream.read(size)
        self.hash.update(chunk)
        self.count += len(chunk)
        return chunk

    def tar(self) -> tarfile.TarFile:
        """Open the stream as a tar archive."""
        return tarfile.open(fileobj=cast("IO[bytes]", self), mode="r|")

    def read_rest(self) -> None:
        """Read the rest of the stream, so that the hash covers all of it."""
        while self.read():
            pass


class OutputReader:
    """Reads the output of a process in the background, so that the process never blocks on a full pipe."""

    def __init__(self, process: "subprocess.Popen[bytes]", *, stdout: bool = True) -> None:
        streams = {"stderr": process.stderr, **({"stdout": process.stdout} if stdout else {})}
        self.lines: dict[str, list[str]] = {name: [] for name in streams}
        self.threads = [
            threading.Thread(target=self.read, args=(name, stream), daemon=True)
            for name, stream in streams.items()
        ]
        for thread in self.threads:
            thread.start()

    def read(self, name: str, stream: IO[bytes]) -> None:
        """Keep the last lines of a stream. Drop stack traces, which would push out the preceding error message."""
        for line in (raw.decode(errors="replace") for raw in stream):
            if name == "stdout" or not is_stack_trace(line):
                self.lines[name] = [*self.lines[name][-MAX_KEPT_LINES:], line]

    def text(self, name: str) -> str:
        """Return the last lines of `stdout` or `stderr`, after the process has exited."""
        for thread in self.threads:
            thread.join(10)
        return "".join(self.lines[name])
