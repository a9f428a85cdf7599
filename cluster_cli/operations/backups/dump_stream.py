"""Transfer a dump: the node compresses it, and the control machine checks that it is complete.

The dump is written to a temporary file, which is renamed only after that check.
"""

import json
import os
import re
import subprocess
import tempfile
import zlib
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh

# This program runs on the node. mysqldump writes a statement that disables the binary log while the dump is
# loaded. The program comments it out, because replicas would otherwise not get the data. If the dump fails, the
# program does not finish the gzip stream, so that the receiver notices the failure.
PROGRAM = r"""
import json, re, subprocess, sys, time, zlib
command, rate = json.loads({arguments!r})
compressor, out = zlib.compressobj(3, zlib.DEFLATED, 31), sys.stdout.buffer
began, read = time.monotonic(), 0
process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)
try:
    while chunk := process.stdout.read(1 << 18):
        if not read:
            chunk = re.sub(rb"(?m)^(SET @@SESSION\.SQL_LOG_BIN *= *0;)", rb"-- \1", chunk, count=1)
        read += len(chunk)
        out.write(compressor.compress(chunk))
        if rate:
            time.sleep(max(0.0, read / rate - (time.monotonic() - began)))
    if process.wait() == 0:
        out.write(compressor.flush())
        out.flush()
finally:
    process.kill()
sys.exit(process.returncode)
"""
CHUNK = 1 << 16
HEAD, TAIL = 1 << 16, 1 << 16  # bytes kept from the start and the end of the dump, where its GTID position is
TRAILER = b"-- Dump completed"
# Matches the line with the GTID position. MariaDB writes it with --gtid (since 10.11 at the end of the dump).
# MySQL writes it with --set-gtid-purged=COMMENTED, and may spread it over many lines. Table data cannot match,
# because line ends in data are escaped.
POSITION = re.compile(
    rb"^(?:-- )?SET GLOBAL gtid_slave_pos *= *'([^']*)'"
    rb"|^(?:/\* )?SET @@GLOBAL\.GTID_PURGED *=(?:/\*!80000 '\+'\*/)? *'\+?([^']*)'",
    re.MULTILINE,
)
OnProgress = Callable[[int, int], None]


@dataclass
class Received:
    """The state of a compressed dump while it is received.

    Attributes:
        size: The number of bytes of uncompressed SQL so far.
        packed: The number of compressed bytes so far.
        head: The first bytes of the SQL.
        tail: The last bytes of the SQL.
    """

    size: int = 0
    packed: int = 0
    head: bytes = b""
    tail: bytes = b""
    _unpack: "zlib._Decompress" = field(default_factory=lambda: zlib.decompressobj(31))

    def add(self, chunk: bytes) -> None:
        """Process the next part of the stream. Raises zlib.error if it is invalid."""
        text = self._unpack.decompress(chunk)
        self.packed += len(chunk)
        self.size += len(text)
        self.head += text[: max(0, HEAD - len(self.head))]
        self.tail = (self.tail + text)[-TAIL:]

    @property
    def is_complete(self) -> bool:
        """Whether the stream ended, and the dump ends with the line that marks it as complete."""
        return self._unpack.eof and self.tail.rstrip().split(b"\n")[-1].startswith(TRAILER)

    @property
    def position(self) -> str:
        """The GTID position of the dump; empty if it has none."""
        match = POSITION.search(self.head) or POSITION.search(self.tail)
        return "".join((match[1] or match[2] or b"").decode().split()) if match else ""


def dump_program(command: Sequence[str], rate: float | None) -> str:
    """Return the Python program that runs the dump on the node.

    Args:
        command: The dump command with its arguments.
        rate: The speed limit in bytes of SQL per second, or None for no limit.
    """
    return PROGRAM.format(arguments=json.dumps([list(command), rate]))


def remote_python(host: Host) -> list[str]:
    """Return the command that runs a Python program from standard input on the node.

    It has its own SSH connection, so that it does not block other commands.
    """
    sudo = "sudo -n " if host.vars["ansible_become"] else ""
    return [*ssh.argv(host, "ControlMaster=no", "ControlPath=none"), f"{sudo}nice -n 19 python3 -I -"]


def receive(argv: Sequence[str], script: str, file: IO[bytes], on_progress: OnProgress) -> Received:
    """Run a command with `script` on its standard input, and write its output to a file. Return what was received.

    After each chunk, `on_progress` is called with the uncompressed and the compressed bytes so far. Raises
    ClusterError if the command fails or the dump is incomplete.
    """
    received = Received()
    with (
        tempfile.TemporaryFile() as errors,
        start(argv, errors) as process,
    ):
        assert process.stdin
        assert process.stdout
        try:
            process.stdin.write(script.encode())
            process.stdin.close()
            while chunk := process.stdout.read(CHUNK):
                file.write(chunk)
                received.add(chunk)
                on_progress(received.size, received.packed)
            code = process.wait()
        except BrokenPipeError:  # the program ended early; its messages have the reason
            code = process.wait()
        except zlib.error as error:
            raise incomplete_dump(str(error)) from None
        finally:
            process.kill()
        errors.seek(0)
        message = errors.read().decode(errors="replace").strip()
    if code:
        why = message.split("\n")[-1] or f"exit code {code}"
        if code == 255:  # ssh itself failed
            raise incomplete_dump(why, code=Exit.UNREACHABLE)
        raise incomplete_dump(why, "correct the cause, then run the same command again")
    if not received.is_complete:
        raise incomplete_dump("the line that marks a complete dump is missing")
    return received


def start(argv: Sequence[str], errors: IO[bytes]) -> "subprocess.Popen[bytes]":
    """Start a command whose standard error goes to `errors`. Raises ClusterError if it cannot be started."""
    try:
        return subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors)
    except OSError as error:
        what, hint = f"{argv[0]} cannot be started on this machine", f"install {argv[0]}, then repeat the command"
        raise ClusterError(what, why=str(error.strerror), hint=hint) from error


def incomplete_dump(
    why: str, next_step: str = "run the same command again", code: Exit = Exit.FAILED
) -> ClusterError:
    """Return the error for an incomplete dump."""
    return ClusterError("the dump is incomplete", why=why, hint=f"it was deleted; {next_step}", code=code)


@contextmanager
def atomic_file(target: Path) -> Iterator[IO[bytes]]:
    """Open a temporary file that only the user can read. It is renamed to `target`, or deleted after an error.

    If the process is killed, the temporary file `.NAME.*.part` remains. Raises ClusterError if the disk is full,
    or if `target` already exists when the file is to be renamed.
    """
    try:
        number, name = tempfile.mkstemp(dir=target.parent, prefix=f".{target.name}.", suffix=".part")
        draft = Path(name)
        try:
            with os.fdopen(number, "wb") as file:
                yield file
                file.flush()
                os.fsync(file.fileno())
            refuse_existing(target)
            draft.rename(target)
        finally:
            draft.unlink(missing_ok=True)
    except OSError as error:
        hint = "name another file, or free some space"
        raise ClusterError("the dump cannot be written", where=str(target), why=str(error), hint=hint) from error


def refuse_existing(target: Path) -> None:
    """Raise ClusterError (exit 2) if the file exists."""
    if target.exists():
        raise ClusterError(f"{target} already exists", hint="name another file, or a directory", code=Exit.USAGE)
