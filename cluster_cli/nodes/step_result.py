"""Read the result of a program that runs one step on a node and prints JSON."""

import json
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.nodes.ssh import CommandResult


def parse_step_result(command_result: CommandResult, failure: str, where: str, hint: str) -> dict[str, Any]:
    """Return the JSON object on the last line of a program's output.

    If the program failed, raise ClusterError with the message `failure` and the program's error output. The
    error's exit code is 1 if the program reported a failure. The exit code is 4 if the connection failed, in which
    case the step's result is unknown.
    """
    if command_result.rc == 0:
        result: dict[str, Any] = json.loads(command_result.out.splitlines()[-1])
        return result
    reason = command_result.err.strip() or f"exit code {command_result.rc}"
    raise ClusterError(failure, where=where, why=reason, hint=hint, code=command_result.exit_code)
