"""Faults that a program causes. Each request has its command line in the list `words`."""

import subprocess
from collections.abc import Mapping
from typing import Any

from cluster_node.base.commands import output, run
from cluster_node.base.errors import RefusedError
from cluster_node.drill import units

HANG_SECONDS, PROBE_SECONDS = 2, 5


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


def restart_if_blocked(request: Mapping[str, Any]) -> None:
    """Kill and start the server in request["units"], unless the command request["probe"] prints an answer."""
    if not output(*request["probe"], seconds=PROBE_SECONDS):
        units.halt(request)
        units.start(request)
