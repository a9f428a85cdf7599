"""Build the programs that read and write a node's identity, which says what secrets the node belongs to."""

import json
from collections.abc import Mapping
from typing import Any

from cluster_cli.base.node_programs import sent_call, sent_script
from cluster_node.sent import identity

READ_PROGRAM = sent_script("sent.identity", "print_identity()")


def write_program(record: Mapping[str, Any]) -> str:
    """Return the program that stores a record."""
    return sent_call("sent.identity", "write_identity", record)


def parse_identity(output: str) -> Any:
    """Return the identity in the output of READ_PROGRAM, or None if the output has none."""
    lines = [line for line in output.splitlines() if line.startswith(identity.IDENTITY_PREFIX)]
    return json.loads(lines[-1].removeprefix(identity.IDENTITY_PREFIX)) if lines else None
