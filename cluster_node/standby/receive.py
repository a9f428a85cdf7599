"""Receive the files of a copy."""

import secrets
import subprocess
import time
from collections.abc import Iterable
from contextlib import suppress
from typing import IO, Any

from cluster_node.base.copy_source import CopySource, SourceError
from cluster_node.base.errors import RefusedError
from cluster_node.standby.progress import report

REPORT_SECONDS = 0.5


def receive(source: CopySource, folder: str, name: str) -> dict[str, Any]:
    """Write a copy to a directory, and return the node's report on it. Raises RefusedError if it is incomplete."""
    run, errors = secrets.token_hex(8), ""
    try:
        chunks = source.copy(run=run)
        unpack = subprocess.Popen(["mbstream", "-x", "-C", folder], stdin=subprocess.PIPE, stderr=subprocess.PIPE)
        assert unpack.stdin
        try:
            count = forward(chunks, unpack.stdin, name)
        finally:
            errors = end_process(unpack)
        result: dict[str, Any] = source.ask("/made", run=run)
    except BrokenPipeError as error:
        raise RefusedError(f"the copy from {source.name} could not be written here: {errors}") from error
    except SourceError as error:
        raise RefusedError(f"{error}{source.copy_error(run)}") from error
    if not result["whole"] or result["bytes"] != count or unpack.returncode != 0 or not result["position"]:
        why = result.get("why") or errors or "bytes are missing"
        raise RefusedError(f"the copy from {source.name} is incomplete: {why}")
    return result


def forward(chunks: Iterable[memoryview], target: IO[bytes], name: str) -> int:
    """Write the chunks, and record the progress. Return the number of bytes."""
    count, last = 0, 0.0
    for chunk in chunks:
        target.write(chunk)
        count += len(chunk)
        if time.monotonic() - last > REPORT_SECONDS:
            report(name, count, "copying")
            last = time.monotonic()
    return count


def end_process(process: subprocess.Popen[bytes]) -> str:
    """Close the input of a process, and wait until it ends. Return its last errors."""
    assert process.stdin
    assert process.stderr
    with suppress(BrokenPipeError):  # the process has already exited
        process.stdin.close()
    errors = process.stderr.read().decode(errors="replace").strip()[-300:]
    process.wait()
    return errors
