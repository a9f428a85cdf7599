"""Ask the load balancers to which node they send a database's writes, and redirect the writes.

The load balancers store this node as the only entry of a stick table (docs/adr/0021). The commands used here are
described in haproxy's management guide, section 9.3.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.haproxy import haproxy_servers, stick_table_server
from cluster_cli.base.outcome import Outcome
from cluster_cli.control.database.active_site import wake_site
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.old_connections import close_old_connections
from cluster_cli.control.plan import refusal_error
from cluster_cli.services.database.frontends import WRITE
from cluster_cli.topology.site_pairs import first_site, writer_candidates

# While this file exists and is recent, the node's health check for writes fails (see roles/doorbell).
LEAVING_FILE = "/run/cluster-leaving"
RETRIES = 3
TABLE_KEY = 1  # the key of the stick table's only entry (roles/haproxy has `stick on int(1)`)


def write_backend(live: LiveDatabase) -> str:
    """Return the name of the backend for writes, which is also the name of its stick table."""
    return f"{first_site(live.workspace.topology, live.name)}-{WRITE}"


def current_writer(live: LiveDatabase) -> str | None:
    """Return the node to which all reachable load balancers send writes; None if they do not agree."""
    backend = write_backend(live)
    tables = live.send_to_balancers(f"show table {backend}").values()
    servers = writer_candidates(live.workspace.topology, live.name)
    nodes = {stick_table_server(Outcome(0, text, ""), backend, servers) for text in tables} - {None}
    return nodes.pop() if len(nodes) == 1 else None


def healthy_nodes(live: LiveDatabase) -> set[str]:
    """Return the nodes that any load balancer considers healthy for writes, even if SSH to them fails."""
    views = (
        haproxy_servers(Outcome(0, text, "")).get(write_backend(live), {})
        for text in live.send_to_balancers("show stat").values()
    )
    return {node for view in views for node, up in view.items() if up}


def refuse_reachable(live: LiveDatabase, excluded: Sequence[str], lines: tuple[str, ...]) -> None:
    """Raise ClusterError if a load balancer still sees a node in `excluded` as healthy.

    Such a node is still running, so it could be accepting writes.
    """
    if excluded and (running := sorted(set(excluded) & healthy_nodes(live))):
        reason = "the load balancers still reach it, so it could be accepting writes:"
        raise refusal_error(
            f"{', '.join(running)} is still running", reason, "make it reachable from this machine", lines
        )


@contextmanager
def pause_writes(live: LiveDatabase, node: str) -> Iterator[None]:
    """Pause writes: close the sessions of a node, and queue new connections at the load balancers.

    First, the node's health check for writes is made to fail. Otherwise the load balancers would mark the node as
    up at their next check, which would end the pause. If this process is killed, the health check passes again
    after a short time. Raises ClusterError if the node does not respond.
    """
    backend = write_backend(live)
    if (result := live.run(node, f"touch {LEAVING_FILE}")).rc != 0:
        raise refusal_error(
            f"the handover could not be started on {node}", result.err.strip(), "see: cluster status"
        )
    try:
        live.send_to_balancers(
            f"set server {backend}/{node} health down", f"shutdown sessions server {backend}/{node}"
        )
        yield
    finally:
        live.run(node, f"rm -f {LEAVING_FILE}")


def redirect_writes(live: LiveDatabase, to: str, old_primary: str | None = None) -> None:
    """Send all writes to the node `to`, and close the sessions of `old_primary`.

    To avoid waiting for the next health check, the function sets the servers' health state directly. If the
    database has two sites, the function first waits until `to` is writable. If `to` is at the passive site,
    nothing is changed. Raises ClusterError unless the load balancers send writes to `to` afterwards.
    """
    if not wake_site(live, to):
        return
    backend, server_id = write_backend(live), writer_candidates(live.workspace.topology, live.name).index(to) + 1
    health_commands = [f"set server {backend}/{old_primary} health down"] if old_primary else []
    health_commands += [f"set server {backend}/{to} health up"]
    move_commands = [
        f"clear table {backend} key {TABLE_KEY}",
        f"set table {backend} key {TABLE_KEY} data.server_id {server_id}",
    ]
    if old_primary:
        move_commands.append(f"shutdown sessions server {backend}/{old_primary}")
    live.send_to_balancers(*health_commands, *move_commands)
    if old_primary:
        close_old_connections(live.balancers(), backend, old_primary)
    actual_writer = current_writer(live)
    for _ in range(RETRIES):  # a client or another load balancer may have changed the entry meanwhile
        if actual_writer != to:
            live.send_to_balancers(*move_commands)
            actual_writer = current_writer(live)
    if live.balancers() and actual_writer != to:
        reason = f"the load balancers send writes to {actual_writer or 'different nodes'}"
        raise ClusterError("the writes were not moved", why=reason, hint="see: cluster status")
