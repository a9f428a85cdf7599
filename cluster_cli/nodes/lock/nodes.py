"""Lock all nodes of a cluster. Every node that responds must grant the lock."""

from collections.abc import Callable, Mapping

from cluster_cli.nodes import contact
from cluster_cli.nodes.contact import Contact
from cluster_cli.nodes.lock.lease import (
    GRACE_SECONDS,
    LEASE_FILE,
    Lease,
    Reply,
    boot_seconds,
    control_id,
    parse_reply,
)
from cluster_cli.render.workspace import Workspace

Notify = Callable[[str, str], None]


def contact_and_lock(
    workspace: Workspace, lease: Lease, action: str, note: str, notify: Notify
) -> dict[str, Contact]:
    """Contact every node (contact.contact_all), and take or check its lock in the same round trip.

    Raises ClusterError (exit 75) if another run holds the lock of a node.

    Args:
        action: "take" to take the lock, or "look" to check that the lock is free. A run that changes nothing
            uses "look".
        note: A record to write to the systemd journal of each node.
        notify: Called with a node and a text that says what the run is waiting for.
    """
    start_time = boot_seconds()
    contacts = contact.contact_all(workspace, note, lease.build_request(action))
    replies = {name: reply for name, row in contacts.items() if (reply := parse_reply(row.stdout))}
    lease.accept(workspace.inventory.hosts, replies, start_time)
    wait_for_interrupted_runs(workspace, lease, replies, notify)
    return contacts


def lock_known_nodes(workspace: Workspace, lease: Lease, action: str, notify: Notify) -> None:
    """Take or check the lock on all nodes whose host key is stored.

    Some runs do not start by checking SSH access to every node. They use this function instead of
    `contact_and_lock`.
    """
    known_hosts = workspace.paths.known_hosts
    hosts = [host for host in workspace.inventory.hosts if contact.fingerprints(known_hosts, host)]
    start_time = boot_seconds()
    replies = lease.send(hosts, action, connect_seconds=3)
    lease.accept(hosts, replies, start_time)
    wait_for_interrupted_runs(workspace, lease, replies, notify)


def refuse_busy(workspace: Workspace) -> None:
    """Raise ClusterError (exit 75) if a run from another machine or account is active on the nodes."""
    state = workspace.paths.state
    lock_known_nodes(
        workspace, Lease("", control_id(state), {}, state / LEASE_FILE), "look", lambda _node, _text: None
    )


def wait_for_interrupted_runs(
    workspace: Workspace, lease: Lease, replies: Mapping[str, Reply], notify: Notify
) -> None:
    """Wait until the commands of an interrupted run have ended. The nodes kill them after GRACE_SECONDS."""
    busy = {name: reply for name, reply in replies.items() if reply.get("remaining")}
    for name, reply in busy.items():
        notify(name, f"waiting for `{reply['remaining'][0]}`, which an earlier run started")
    for run in {str(reply["interrupted"]) for reply in busy.values()}:
        hosts = [workspace.host(name) for name, reply in busy.items() if reply["interrupted"] == run]
        lease.send(hosts, "end", run=run, seconds=GRACE_SECONDS)
