"""Faults that a program causes. Each request has its command line in the list `words`."""

import subprocess
from collections.abc import Mapping
from typing import Any

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError

HANG_SECONDS = 2


def finish(request: Mapping[str, Any]) -> None:
    """Run the program to its end. Raises RefusedError if it fails."""
    run(*request["words"])


def hang(request: Mapping[str, Any]) -> "subprocess.Popen[bytes]":
    """Start a program that must hang. If it ends, raise RefusedError with the reason request["otherwise"]."""
    process = subprocess.Popen(request["words"])
    try:
        process.wait(HANG_SECONDS)
    except subprocess.TimeoutExpired:
        return process
    raise RefusedError(request["otherwise"])
