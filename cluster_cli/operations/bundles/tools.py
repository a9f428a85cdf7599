"""Run the programs that fetch the contents of a bundle."""

import os
import subprocess
from collections.abc import Mapping, Sequence

from cluster_cli.base.errors import ClusterError


def run_tool(argv: Sequence[object], what: str, hint: str, env: Mapping[str, str] | None = None) -> str:
    """Return the output of a program. If it fails, raise ClusterError with `what`, its last lines and `hint`."""
    try:
        done = subprocess.run(
            list(map(str, argv)),
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            env={**os.environ, "LC_ALL": "C.UTF-8", **(env or {})},
            check=False,
        )
    except OSError as error:
        raise ClusterError(what, why=f"{argv[0]} cannot be started: {error.strerror}", hint=hint) from None
    if done.returncode:
        lines = f"{done.stdout}\n{done.stderr}".strip().splitlines()[-8:]
        raise ClusterError(what, why="\n         ".join(filter(None, lines)), hint=hint)
    return done.stdout
