"""Receive a copy of a database from one of its nodes. The role `backup_source` sets up the sender."""

import secrets
import shutil
import subprocess
import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import IO, Any

from cluster_node.base.commands import run
from cluster_node.base.copy_source import CopySource, SourceError
from cluster_node.base.errors import RefusedError
from cluster_node.mariadb.rollback import roll_back

REPORT_INTERVAL = 0.5
RESERVED_BYTES = 256 << 20  # stay free for the server that runs during a copy


def receive(
    source: CopySource, folder: str, report: Callable[[int], None], archiver: str = "mbstream"
) -> dict[str, Any]:
    """Write a copy of the database to a directory, and return the sending node's summary of the copy.

    `report` is called regularly with the number of bytes received. `archiver` names the program that unpacks the
    copy. Raises RefusedError if the copy is incomplete, or would fill the disk.
    """

    def check_and_report(byte_count: int) -> None:
        if shutil.disk_usage(folder).free < RESERVED_BYTES:
            raise RefusedError(
                f"there is no room for the copy in {folder}: less than {RESERVED_BYTES >> 20} MB are free "
                f"after {byte_count >> 20} MB. Next: free up space, then run the same command again"
            )
        report(byte_count)

    run_id, errors = secrets.token_hex(8), ""
    try:
        chunks = source.copy(run=run_id)
        unpacker = subprocess.Popen([archiver, "-x", "-C", folder], stdin=subprocess.PIPE, stderr=subprocess.PIPE)
        assert unpacker.stdin
        try:
            count = forward(chunks, unpacker.stdin, check_and_report)
        finally:
            errors = finish_process(unpacker)
        result: dict[str, Any] = source.get_json("/made", run=run_id)
    except BrokenPipeError as error:
        raise RefusedError(f"the copy from {source.name} could not be written here: {errors}") from error
    except SourceError as error:
        raise RefusedError(f"{error}{source.copy_error(run_id)}") from error
    if not result["whole"] or result["bytes"] != count or unpacker.returncode != 0 or not result["position"]:
        reason = result.get("why") or errors or "bytes are missing"
        raise RefusedError(f"the copy from {source.name} is incomplete: {reason}")
    return result


def prepare(folder: str) -> None:
    """Make the received files consistent. Raises RefusedError."""
    run("mariabackup", "--prepare", "--use-memory=128M", f"--target-dir={folder}")
    if reason := roll_back(folder):
        raise RefusedError(f"the copy cannot be prepared: {reason}")


def forward(chunks: Iterable[memoryview], target: IO[bytes], report: Callable[[int], None]) -> int:
    """Write the chunks to `target`, and report the progress. Return the number of bytes written."""
    count, reported_at = 0, 0.0
    for chunk in chunks:
        target.write(chunk)
        count += len(chunk)
        if time.monotonic() - reported_at > REPORT_INTERVAL:
            report(count)
            reported_at = time.monotonic()
    return count


def finish_process(process: subprocess.Popen[bytes]) -> str:
    """Close the input of a process, and wait until the process exits. Return the end of its error output."""
    assert process.stdin
    assert process.stderr
    with suppress(BrokenPipeError):  # the process has already exited
        process.stdin.close()
    errors = process.stderr.read().decode(errors="replace").strip()[-300:]
    process.wait()
    return errors
