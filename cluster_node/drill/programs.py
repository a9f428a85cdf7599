"""Inject faults by running a program. In each request, the key `words` holds the command as a list."""

import subprocess
from collections.abc import Mapping
from typing import Any

from cluster_node.base.commands import command_output, run
from cluster_node.base.errors import RefusedError
from cluster_node.drill import units

HANG_SECONDS, PROBE_TIMEOUT = 2, 5


def run_to_completion(request: Mapping[str, Any]) -> None:
    """Run the program until it exits. Raises RefusedError if it fails."""
    run(*request["words"])


def start_hanging(request: Mapping[str, Any]) -> "subprocess.Popen[bytes]":
    """Start a program that is expected to hang. If it exits, raise RefusedError(request["otherwise"])."""
    process = subprocess.Popen(request["words"])
    try:
        process.wait(HANG_SECONDS)
    except subprocess.TimeoutExpired:
        return process
    raise RefusedError(request["otherwise"])


def restart_if_blocked(request: Mapping[str, Any]) -> None:
    """If the command request["probe"] prints nothing, kill and restart the server in request["units"]."""
    if not command_output(*request["probe"], seconds=PROBE_TIMEOUT):
        units.kill_and_wait(request)
        units.start(request)
