"""The shared entry point of programs that consist of steps. It runs one step, and prints the result as JSON."""

import json
import sys
from collections.abc import Callable, Mapping
from typing import Any

from cluster_node.base.errors import RefusedError


def run_step(
    usage: str | None, steps: Mapping[str, Callable[..., Any]], server_error: type[Exception] = RefusedError
) -> None:
    """Execute the step that the first command-line argument names, with the remaining arguments.

    If the step fails, the process prints the reason and exits with code 1.

    Args:
        usage: The text to print if there is no such step.
        steps: The function of each step, by name.
        server_error: The database client's exception class. If a step raises such an exception, the exception's
            last argument is printed as the reason.
    """
    if len(sys.argv) < 2 or sys.argv[1] not in steps:
        sys.exit(usage)
    try:
        result = steps[sys.argv[1]](*sys.argv[2:])
    except RefusedError as error:
        sys.exit(str(error))
    except server_error as error:
        sys.exit(f"the database server reported: {error.args[-1]}")
    print(json.dumps({} if result is None else result))
