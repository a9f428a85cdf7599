"""Read and change the node to which the load balancers of a database send writes.

The load balancers remember this node as the only entry of a stick table (docs/adr/0021). The commands are
described in haproxy's management guide, section 9.3.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.haproxy import haproxy_servers, table_server
from cluster_cli.base.outcome import Outcome
from cluster_cli.databases.active_site import wake_site
from cluster_cli.databases.live import Live
from cluster_cli.databases.old_connections import close_old_connections
from cluster_cli.databases.plan import refused
from cluster_cli.services.database.frontends import WRITE
from cluster_cli.topology.site_pairs import first_site, writer_candidates

# While this file exists and is recent, the node's health check for writes fails (see roles/doorbell).
LEAVING = "/run/cluster-leaving"
REPEATS = 3
KEY = 1  # the key of the stick table's only entry (roles/haproxy has `stick on int(1)`)


def write_backend(live: Live) -> str:
    """Return the name of the backend for writes, which is also the name of its stick table."""
    return f"{first_site(live.workspace.topology, live.name)}-{WRITE}"


def writer(live: Live) -> str | None:
    """Return the node to which all reachable load balancers send writes; None if they do not agree."""
    backend = write_backend(live)
    tables = live.ask_balancers(f"show table {backend}").values()
    servers = writer_candidates(live.workspace.topology, live.name)
    nodes = {table_server(Outcome(0, text, ""), backend, servers) for text in tables} - {None}
    return nodes.pop() if len(nodes) == 1 else None


def nodes_up(live: Live) -> set[str]:
    """Return the nodes that any load balancer considers healthy for writes, even if unreachable from here."""
    views = (
        haproxy_servers(Outcome(0, text, "")).get(write_backend(live), {})
        for text in live.ask_balancers("show stat").values()
    )
    return {node for view in views for node, up in view.items() if up}


def refuse_reachable(live: Live, excluded: Sequence[str], lines: tuple[str, ...]) -> None:
    """Raise ClusterError if a load balancer still reaches an excluded node, which could then accept writes too."""
    if excluded and (running := sorted(set(excluded) & nodes_up(live))):
        why = "the load balancers still reach it, so it could be taking writes:"
        raise refused(f"{', '.join(running)} is still running", why, "make it reachable from here", lines)


@contextmanager
def writes_paused(live: Live, node: str) -> Iterator[None]:
    """Pause writes: close the sessions of a node, and queue new connections at the load balancers.

    The node first reports itself as not writable; otherwise the next health check would undo the change. If this
    process is killed, the node becomes writable again after a short time. Raises ClusterError if the node does not
    answer.
    """
    backend = write_backend(live)
    if (answer := live.run(node, f"touch {LEAVING}")).rc != 0:
        raise refused(f"the handover could not be started on {node}", answer.err.strip(), "see: cluster status")
    try:
        live.ask_balancers(
            f"set server {backend}/{node} health down", f"shutdown sessions server {backend}/{node}"
        )
        yield
    finally:
        live.run(node, f"rm -f {LEAVING}")


def send_writes(live: Live, to: str, before: str | None = None) -> None:
    """Send all writes to the node `to`, and close the sessions of `before`, the previous primary.

    The servers' health is set by hand, so that the change does not wait for the next health check, which will
    confirm it. Raises ClusterError if the load balancers do not agree afterwards. With two sites, the function
    first waits until the node is writable. At the passive site, it changes nothing.
    """
    if not wake_site(live, to):
        return
    backend, number = write_backend(live), writer_candidates(live.workspace.topology, live.name).index(to) + 1
    health = [f"set server {backend}/{before} health down"] if before else []
    health += [f"set server {backend}/{to} health up"]
    move = [f"clear table {backend} key {KEY}", f"set table {backend} key {KEY} data.server_id {number}"]
    if before:
        move.append(f"shutdown sessions server {backend}/{before}")
    live.ask_balancers(*health, *move)
    if before:
        close_old_connections(live.balancers(), backend, before)
    after = writer(live)
    for _ in range(REPEATS):  # a client or another load balancer may have changed the entry meanwhile
        if after != to:
            live.ask_balancers(*move)
            after = writer(live)
    if live.balancers() and after != to:
        why = f"the load balancers send writes to {after or 'different nodes'}"
        raise ClusterError("the writes were not moved", why=why, hint="see: cluster status")
