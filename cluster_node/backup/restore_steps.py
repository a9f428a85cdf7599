"""Provide the steps of a restore: unpack copies and binary logs, and apply the logs to a temporary server.

A "copy" is a full or incremental backup of a database's data files.
"""

import io
import json
import os
import shutil
import subprocess
import tarfile
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from cluster_node.backup.backup import Backup
from cluster_node.backup.engine import Engine
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import Database
from cluster_node.backup.streams import OutputReader
from cluster_node.backup.temporary_server import TemporaryServer
from cluster_node.base.errors import RefusedError
from cluster_node.mysql import positions

ABOUT_FILE = "about.json"


@dataclass(frozen=True)
class UnpackedLogs:
    """One unpacked backup of binary logs. `start` is their initial GTID position, including all GTID domains."""

    backup: Backup
    folder: str
    paths: list[str]
    start: str


def unpack_copies(repository: Repository, engine: Engine, copies: Sequence[Backup], folder: str) -> int:
    """Unpack copies to folder/0, folder/1, ... Return the number of bytes that were read."""
    size = 0
    for number, backup in enumerate(copies):
        target = os.path.join(folder, str(number))
        os.makedirs(target, mode=0o700)
        size += unpack(repository, backup, engine.unpack_command(target))
    return size


def unpack(repository: Repository, backup: Backup, command: Sequence[str]) -> int:
    """Send a backup to a command that unpacks it. Return the number of bytes that were read."""
    with repository.open_backup(backup) as stream:
        process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE
        )
        assert process.stdin
        assert process.stderr
        try:
            shutil.copyfileobj(stream, process.stdin, 1 << 20)
            process.stdin.close()
        except BrokenPipeError:
            pass  # the process has exited; the reason is read from its stderr below
        errors = process.stderr.read().decode(errors="replace").strip()
        if process.wait() != 0:
            stream.read_rest()  # let restic finish; if restic fails too, its error replaces the error below
            raise RefusedError(f"{backup.id} cannot be unpacked: {errors[-300:]}")
        return stream.count


def unpack_logs(repository: Repository, logs: Sequence[Backup], folder: str) -> list[UnpackedLogs]:
    """Unpack each backup of binary logs to a separate directory."""
    unpacked = []
    for number, backup in enumerate(logs):
        target = os.path.join(folder, f"binlogs-{number}")
        os.makedirs(target, mode=0o700)
        with repository.open_backup(backup) as stream, stream.tar() as tar:
            names = [name for name in extract_files(tar, target) if name != ABOUT_FILE]
        with open(os.path.join(target, ABOUT_FILE), encoding="utf-8") as file:
            start = json.load(file)["start"]
        unpacked.append(UnpackedLogs(backup, target, [os.path.join(target, name) for name in names], start))
    return unpacked


def extract_files(tar: tarfile.TarFile, folder: str) -> Iterator[str]:
    """Extract regular files, and yield their names. Raises RefusedError for anything else."""
    for info in tar:
        if not info.isfile() or "/" in info.name:
            raise RefusedError(f"{info.name!r} is not a binary log")
        tar.extract(info, folder, set_attrs=False)
        yield info.name


def replay(
    server: TemporaryServer,
    database: Database,
    logs: Sequence[UnpackedLogs],
    start: str,
    goal: str = "",
    stop: str = "",
) -> None:
    """Apply binary logs to a server that was started on a restored copy.

    Args:
        start: The GTID position of the copy.
        goal: The GTID position at which to stop, or "" for no limit.
        stop: The time in UTC at which to stop, or "" for no limit.
    """
    position = server.engine.position(server.query, start)
    for number, unpacked in enumerate(logs, 1):
        is_last = number == len(logs)
        command = server.engine.replay_command(
            position, unpacked.start, database["domain"], goal, stop, last=is_last
        )
        pipe_to_client([*command, *unpacked.paths], server.client_command(), unpacked.backup)
        position = positions.merge(position, unpacked.backup.position)


def pipe_to_client(reader: Sequence[str], client: Sequence[str], backup: Backup) -> None:
    """Pipe the output of the command `reader` into `client`. Raises RefusedError if either fails."""
    reader_process = subprocess.Popen(
        reader, stdout=subprocess.PIPE, stderr=subprocess.PIPE, env=utc_environment()
    )
    assert reader_process.stdout
    assert reader_process.stderr
    result = subprocess.run(
        client, stdin=reader_process.stdout, capture_output=True, text=True, errors="replace", check=False
    )
    reader_process.stdout.close()
    errors = reader_process.stderr.read().decode(errors="replace").strip()
    exit_code = reader_process.wait()
    if result.returncode != 0:
        raise RefusedError(f"{backup.id} cannot be applied: {result.stderr.strip()[-300:]}")
    if exit_code != 0 or "ERROR" in errors:
        raise RefusedError(f"{backup.id} cannot be read: {errors[-300:]}")


def printed_lines(command: Sequence[str], paths: Sequence[str], name: str) -> Iterator[str]:
    """Yield the lines that a binlog tool prints. If it fails, raise RefusedError that calls the logs `name`.

    Statements hold any bytes. Only a line feed ends a line, and bytes that are not UTF-8 become surrogates.
    """
    with subprocess.Popen(
        [*command, *paths], stdout=subprocess.PIPE, stderr=subprocess.PIPE, env=utc_environment()
    ) as process:
        assert process.stdout
        messages = OutputReader(process, stdout=False)
        yield from io.TextIOWrapper(process.stdout, "utf-8", "surrogateescape", newline="\n")
        if process.wait() != 0:
            raise RefusedError(f"{name} cannot be read: {messages.text('stderr').strip()[-300:]}")
        messages.text("stderr")  # waits for the reader, so that its pipe can be closed


def utc_environment() -> dict[str, str]:
    """Return environment variables that make the binlog tools use UTC."""
    return {"PATH": os.environ.get("PATH", "/usr/bin:/bin"), "TZ": "UTC"}
