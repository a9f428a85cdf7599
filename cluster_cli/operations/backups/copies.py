"""Store encrypted copies of the topology and secrets (see bundle.py) on nodes that have no backup repository."""

import json
from collections.abc import Iterable
from pathlib import Path

from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_node.sent import copies

SOURCE = Path(copies.__file__).read_text()
TIMEOUT_SECONDS = 60.0


def request_program(action: str, **fields: str) -> str:
    """Return the source of cluster_node/sent/copies.py, followed by a call of its `main` with this request."""
    return f"{SOURCE}\nmain(json.loads({json.dumps({'action': action, **fields})!r}))\n"


def send_request(host: Host, action: str, **fields: str) -> ssh.CommandResult:
    """Run cluster_node/sent/copies.py with a request on a node, and return the result."""
    return ssh.run(host, "exec python3 -I -", stdin=request_program(action, **fields), timeout=TIMEOUT_SECONDS)


def remove(hosts: Iterable[Host]) -> None:
    """Delete the copies on these nodes. A node that does not respond keeps its encrypted copies."""
    ssh.on_all(hosts, lambda host: send_request(host, "remove"))
