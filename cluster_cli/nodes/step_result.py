"""Read the result of a program that runs one step on a node and prints JSON."""

import json
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.nodes.ssh import Answer


def step_result(answer: Answer, failure: str, where: str, hint: str) -> dict[str, Any]:
    """Return the JSON object on the last line of a program's output.

    If the program failed, raise ClusterError with the message `failure` and the program's error output. The
    error's exit code is 1 if the program reported a failure, and 4 if the connection failed (result unknown).
    """
    if answer.rc == 0:
        result: dict[str, Any] = json.loads(answer.out.splitlines()[-1])
        return result
    why = answer.err.strip() or f"exit code {answer.rc}"
    raise ClusterError(failure, where=where, why=why, hint=hint, code=answer.exit_code)
