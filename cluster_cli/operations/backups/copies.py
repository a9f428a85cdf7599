"""Keep encrypted copies of the topology and secrets (see bundle.py) on nodes that have no backup repository."""

import json
from collections.abc import Iterable
from pathlib import Path

from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.operations.backups import copies_program

SOURCE = Path(copies_program.__file__).read_text()
SECONDS = 60.0


def program(action: str, **more: str) -> str:
    """Return the program that answers a request on a node."""
    return f"{SOURCE}\nmain(json.loads({json.dumps({'action': action, **more})!r}))\n"


def ask(host: Host, action: str, **more: str) -> ssh.Answer:
    """Send a request to a node."""
    return ssh.run(host, "exec python3 -I -", stdin=program(action, **more), timeout=SECONDS)


def remove(hosts: Iterable[Host]) -> None:
    """Delete the copies on these nodes. A node that does not answer keeps its encrypted copies."""
    ssh.on_all(hosts, lambda host: ask(host, "remove"))
