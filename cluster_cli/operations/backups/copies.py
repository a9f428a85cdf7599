"""Store encrypted copies of the topology and secrets (see bundle.py) on nodes that have no backup repository."""

from collections.abc import Iterable

from cluster_cli.base.node_programs import sent_call
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh

TIMEOUT_SECONDS = 60.0


def request_program(action: str, **fields: str) -> str:
    """Return the source of cluster_node/sent/copies.py, followed by a call of its `main` with this request."""
    return sent_call("sent.copies", "main", {"action": action, **fields})


def send_request(host: Host, action: str, **fields: str) -> ssh.CommandResult:
    """Run cluster_node/sent/copies.py with a request on a node, and return the result."""
    return ssh.run(host, "exec python3 -I -", stdin=request_program(action, **fields), timeout=TIMEOUT_SECONDS)


def remove(hosts: Iterable[Host]) -> None:
    """Delete the copies on these nodes. A node that does not respond keeps its encrypted copies."""
    ssh.on_all(hosts, lambda host: send_request(host, "remove"))
