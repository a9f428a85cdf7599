"""Shrink the data files of all members by releasing their unused space (etcd's documentation, "Maintenance").

A member does not respond to clients while it is being defragmented. The leader therefore defragments one member at
a time, and itself last.
"""

from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.waiting import wait_for
from cluster_node.etcd.client import SETTINGS, Client, EtcdError, time_limit

TRANSFER_TIMEOUT = 60.0


def defragment() -> dict[str, Any]:
    """Defragment all members if this node is the leader. Return each file's size before and after.

    If a member has reached its space quota, first compact the old revisions, which are otherwise kept for an hour.
    Finally, clear the space alarms, because the cluster refuses writes as long as an alarm is active.
    """
    settings = read_json(SETTINGS)
    local = Client(settings, settings["node"])
    if not local.is_leader():
        return {}
    others = [Client(settings, node) for node in settings["addresses"] if node != settings["node"]]
    sizes = {}
    local.log_in()
    if space_alarms(local):
        compact_revisions(local)
    for member in (*others, local):
        refuse_if_member_down(settings)
        member.log_in()
        if member is local:
            transfer_leadership(local)
        size_before = member.size()
        member.call("maintenance/defragment", time_limit(size_before))
        sizes[member.node] = {"bytes_before": size_before, "bytes_after": member.size()}
    clear_alarms(local)
    return sizes


def refuse_if_member_down(settings: Mapping[str, Any]) -> None:
    """Raise RefusedError if a member is down, because defragmenting would make a second member unavailable."""
    if down := [node for node in settings["addresses"] if not Client(settings, node).has_quorum()]:
        raise RefusedError(f"not defragmented, because etcd is not healthy on {', '.join(down)}")


def transfer_leadership(local: Client) -> None:
    """Transfer the leadership to another member. Raises RefusedError if no member takes over."""
    own_id = local.call("maintenance/status")["header"]["member_id"]
    target_id = next(
        member["ID"] for member in local.call("cluster/member/list")["members"] if member["ID"] != own_id
    )
    local.call("maintenance/transfer-leadership", targetID=target_id)
    failure = "not defragmented, because no other etcd member became the leader"
    wait_for(lambda: not local.is_leader() and local.has_quorum(), TRANSFER_TIMEOUT, failure)


def space_alarms(local: Client) -> list[dict[str, Any]]:
    """Return the NOSPACE alarms. etcd raises one for each member that has reached its space quota."""
    all_alarms: list[dict[str, Any]] = local.call("maintenance/alarm", action="GET").get("alarms", [])
    return [alarm for alarm in all_alarms if alarm["alarm"] == "NOSPACE"]


def compact_revisions(local: Client) -> None:
    """Discard the old revisions of all keys. Ignore errors, such as "already compacted"."""
    with suppress(EtcdError):
        revision = local.call("maintenance/status")["header"]["revision"]
        local.call("kv/compaction", time_limit(local.size()), revision=revision, physical=True)


def clear_alarms(local: Client) -> None:
    """Clear the NOSPACE alarms. etcd raises an alarm again if the member still has no space."""
    for alarm in space_alarms(local):
        local.call("maintenance/alarm", action="DEACTIVATE", memberID=alarm["memberID"], alarm=alarm["alarm"])
