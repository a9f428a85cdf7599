"""Lock all nodes of a cluster. Every node that answers must grant the lock."""

from collections.abc import Callable, Mapping

from cluster_cli.nodes import contact
from cluster_cli.nodes.contact import Contact
from cluster_cli.nodes.lock.lease import END_SECONDS, LEASE_FILE, Lease, Reply, control_id, now, reply_in
from cluster_cli.render.workspace import Workspace

Notify = Callable[[str, str], None]


def call_and_lock(
    workspace: Workspace, lease: Lease, action: str, note: str, notify: Notify
) -> dict[str, Contact]:
    """Contact every node (contact.contact_all), and take or check its lock in the same round trip.

    Raises ClusterError (exit 75) if another run holds the lock of a node.

    Args:
        action: "take" to take the lock, or "look" to only check that it is free, for a run that changes nothing.
        note: A record to write to the systemd journal of each node.
        notify: Called with a node and a text that says what the run is waiting for.
    """
    began = now()
    contacts = contact.contact_all(workspace, note, lease.request(action))
    replies = {name: reply for name, row in contacts.items() if (reply := reply_in(row.out))}
    lease.accept(workspace.inventory.hosts, replies, began)
    await_interrupted(workspace, lease, replies, notify)
    return contacts


def lock_known(workspace: Workspace, lease: Lease, action: str, notify: Notify) -> None:
    """Take or check the lock on all nodes whose host key is stored, for a run without the first-contact stage."""
    known = workspace.paths.known_hosts
    hosts = [host for host in workspace.inventory.hosts if contact.fingerprints(known, host)]
    began = now()
    replies = lease.ask(hosts, action, connect_seconds=3)
    lease.accept(hosts, replies, began)
    await_interrupted(workspace, lease, replies, notify)


def refuse_busy(workspace: Workspace) -> None:
    """Raise ClusterError (exit 75) if a run from another machine or account is active on the nodes."""
    state = workspace.paths.state
    lock_known(workspace, Lease("", control_id(state), {}, state / LEASE_FILE), "look", lambda _node, _text: None)


def await_interrupted(workspace: Workspace, lease: Lease, replies: Mapping[str, Reply], notify: Notify) -> None:
    """Wait for remaining commands of an interrupted run. The nodes kill them after END_SECONDS."""
    busy = {name: reply for name, reply in replies.items() if reply.get("remaining")}
    for name, reply in busy.items():
        notify(name, f"waiting for `{reply['remaining'][0]}` of an earlier run")
    for run in {str(reply["interrupted"]) for reply in busy.values()}:
        hosts = [workspace.host(name) for name, reply in busy.items() if reply["interrupted"] == run]
        lease.ask(hosts, "end", run=run, seconds=END_SECONDS)
