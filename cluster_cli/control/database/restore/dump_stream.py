"""Transfer a dump from a node. The node compresses the dump, and the control machine checks that it is complete.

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

# This program runs the dump command on the node, and compresses its output. If the dump fails, the program does
# not finish the gzip stream, so that the receiver notices the failure.
# The program also comments out mysqldump's statement that disables the binary log while the dump is being loaded.
# Otherwise the loaded data would not reach the replicas.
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
CHUNK_BYTES = 1 << 16
# The GTID position is near the start or the end of the dump. So this many bytes at each end are kept in memory.
HEAD_BYTES, TAIL_BYTES = 1 << 16, 1 << 16
TRAILER = b"-- Dump completed"
# Matches the line with the GTID position. MariaDB writes the position with --gtid; from version 10.11 on, it is at
# the end of the dump. MySQL writes it with --set-gtid-purged=COMMENTED, sometimes over many lines. Table data
# cannot match this pattern, because line breaks in the data are escaped.
POSITION = re.compile(
    rb"^(?:-- )?SET GLOBAL gtid_slave_pos *= *'([^']*)'"
    rb"|^(?:/\* )?SET @@GLOBAL\.GTID_PURGED *=(?:/\*!80000 '\+'\*/)? *'\+?([^']*)'",
    re.MULTILINE,
)
OnProgress = Callable[[int, int], None]


@dataclass
class ReceivedDump:
    """The state of a compressed dump while it is received.

    Attributes:
        size: The number of bytes of uncompressed SQL so far.
        compressed_size: The number of compressed bytes so far.
        head: The first bytes of the SQL.
        tail: The last bytes of the SQL.
    """

    size: int = 0
    compressed_size: int = 0
    head: bytes = b""
    tail: bytes = b""
    _decompressor: "zlib._Decompress" = field(default_factory=lambda: zlib.decompressobj(31))

    def add(self, chunk: bytes) -> None:
        """Process the next chunk of the stream. Raises zlib.error if the chunk is invalid."""
        text = self._decompressor.decompress(chunk)
        self.compressed_size += len(chunk)
        self.size += len(text)
        self.head += text[: max(0, HEAD_BYTES - len(self.head))]
        self.tail = (self.tail + text)[-TAIL_BYTES:]

    @property
    def is_complete(self) -> bool:
        """Whether the stream ended, and the dump ends with the line that marks it as complete."""
        return self._decompressor.eof and self.tail.rstrip().split(b"\n")[-1].startswith(TRAILER)

    @property
    def position(self) -> str:
        """The dump's GTID position, or "" if the dump has none."""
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

    The command uses a separate SSH connection, so that the transfer does not block other commands.
    """
    command = f"{ssh.root_prefix(host)}nice -n 19 python3 -I -"
    return [*ssh.argv(host, "ControlMaster=no", "ControlPath=none"), command]


def receive(argv: Sequence[str], script: str, file: IO[bytes], on_progress: OnProgress) -> ReceivedDump:
    """Run a command with `script` on its standard input, and write its output to a file. Return what was received.

    After each chunk, `on_progress` is called with the numbers of uncompressed and compressed bytes so far.
    Raises ClusterError if the command fails or the dump is incomplete.
    """
    received = ReceivedDump()
    with (
        tempfile.TemporaryFile() as errors,
        start_process(argv, errors) as process,
    ):
        assert process.stdin
        assert process.stdout
        try:
            process.stdin.write(script.encode())
            process.stdin.close()
            while chunk := process.stdout.read(CHUNK_BYTES):
                file.write(chunk)
                received.add(chunk)
                on_progress(received.size, received.compressed_size)
            code = process.wait()
        except BrokenPipeError:  # the program exited early; its standard error gives the reason
            code = process.wait()
        except zlib.error as error:
            raise incomplete_dump(str(error)) from None
        finally:
            process.kill()
        errors.seek(0)
        message = errors.read().decode(errors="replace").strip()
    if code:
        reason = message.split("\n")[-1] or f"exit code {code}"
        if code == 255:  # ssh itself failed
            raise incomplete_dump(reason, code=Exit.UNREACHABLE)
        raise incomplete_dump(reason, "correct the cause, then run the same command again")
    if not received.is_complete:
        raise incomplete_dump("the line that marks a complete dump is missing")
    return received


def start_process(argv: Sequence[str], errors: IO[bytes]) -> "subprocess.Popen[bytes]":
    """Start a command whose standard error goes to `errors`. Raises ClusterError if it cannot be started."""
    try:
        return subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors)
    except OSError as error:
        message, hint = (
            f"{argv[0]} cannot be started on this machine",
            f"install {argv[0]}, then repeat the command",
        )
        raise ClusterError(message, why=str(error.strerror), hint=hint) from error


def incomplete_dump(
    reason: str, next_step: str = "run the same command again", code: Exit = Exit.FAILED
) -> ClusterError:
    """Return the error for an incomplete dump."""
    return ClusterError(
        "the dump is incomplete", why=reason, hint=f"the partial file was deleted; {next_step}", code=code
    )


@contextmanager
def atomic_file(target: Path) -> Iterator[IO[bytes]]:
    """Open a temporary file that only the user can read. Rename it to `target` on success, or else delete it.

    If the process is killed, the temporary file `.NAME.*.part` remains. Raises ClusterError if the disk is full,
    or if `target` already exists when the file is to be renamed.
    """
    try:
        descriptor, name = tempfile.mkstemp(dir=target.parent, prefix=f".{target.name}.", suffix=".part")
        temporary = Path(name)
        try:
            with os.fdopen(descriptor, "wb") as file:
                yield file
                file.flush()
                os.fsync(file.fileno())
            refuse_existing(target)
            temporary.rename(target)
        finally:
            temporary.unlink(missing_ok=True)
    except OSError as error:
        hint = "choose another file, or free some disk space"
        raise ClusterError("the dump cannot be written", where=str(target), why=str(error), hint=hint) from error


def refuse_existing(target: Path) -> None:
    """Raise ClusterError (exit 2) if the file exists."""
    if target.exists():
        raise ClusterError(
            f"{target} already exists", hint="choose another file name, or a directory", code=Exit.USAGE
        )
