"""Build the programs that read and write a node's identity, which says what secrets the node belongs to."""

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from cluster_node.sent import identity

SOURCE = Path(identity.__file__).read_text()
READ_PROGRAM = f"{SOURCE}\nprint_identity()\n"


def write_program(record: Mapping[str, Any]) -> str:
    """Return the program that stores a record."""
    return f"{SOURCE}\nwrite_identity(json.loads({json.dumps(record)!r}))\n"


def parse_identity(output: str) -> Any:
    """Return the identity in the output of READ_PROGRAM, or None if the output has none."""
    lines = [line for line in output.splitlines() if line.startswith(identity.IDENTITY_PREFIX)]
    return json.loads(lines[-1].removeprefix(identity.IDENTITY_PREFIX)) if lines else None
