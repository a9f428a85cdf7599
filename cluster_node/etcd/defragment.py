"""Shrink the data files of all members by releasing their unused space (etcd's documentation, "Maintenance").

A member answers no clients while it is defragmented. The leader therefore defragments one member after the other,
and itself last.
"""

from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.waiting import wait_for
from cluster_node.etcd.client import SETTINGS, Client, EtcdError

MEMBER_SECONDS, RETURN_SECONDS = 600.0, 60.0


def defragment() -> dict[str, Any]:
    """Defragment all members if this node is the leader. Return the sizes of their files before and after.

    If a member has reached its space quota, first compact the old revisions, which are otherwise kept for an hour.
    Finally, clear the space alarms, because the cluster refuses writes as long as one is active.
    """
    settings = read_json(SETTINGS)
    here = Client(settings, settings["node"])
    if not here.leads():
        return {}
    others = [Client(settings, node) for node in settings["addresses"] if node != settings["node"]]
    sizes = {}
    here.log_in()
    if alarms(here):
        remove_old_values(here)
    for member in (*others, here):
        refuse_if_one_is_down(settings)
        member.log_in()
        if member is here:
            hand_over(here)
        before = member.size()
        member.call("maintenance/defragment", MEMBER_SECONDS)
        sizes[member.node] = {"bytes_before": before, "bytes_after": member.size()}
    end_alarms(here)
    return sizes


def refuse_if_one_is_down(settings: Mapping[str, Any]) -> None:
    """Raise RefusedError if a member is down, because defragmenting would take a second member out."""
    if down := [node for node in settings["addresses"] if not Client(settings, node).has_quorum()]:
        raise RefusedError(f"not defragmented, because etcd does not work on {', '.join(down)}")


def hand_over(here: Client) -> None:
    """Transfer the leadership to another member. Raises RefusedError if none takes over."""
    own = here.call("maintenance/status")["header"]["member_id"]
    other = next(member["ID"] for member in here.call("cluster/member/list")["members"] if member["ID"] != own)
    here.call("maintenance/transfer-leadership", targetID=other)
    why = "not defragmented, because no other etcd member can lead"
    wait_for(lambda: not here.leads() and here.has_quorum(), RETURN_SECONDS, why)


def alarms(here: Client) -> list[dict[str, Any]]:
    """Return the alarms of members whose file is full."""
    found: list[dict[str, Any]] = here.call("maintenance/alarm", action="GET").get("alarms", [])
    return [alarm for alarm in found if alarm["alarm"] == "NOSPACE"]


def remove_old_values(here: Client) -> None:
    """Discard the old revisions of all keys. Ignore errors, such as "already compacted"."""
    with suppress(EtcdError):
        revision = here.call("maintenance/status")["header"]["revision"]
        here.call("kv/compaction", MEMBER_SECONDS, revision=revision, physical=True)


def end_alarms(here: Client) -> None:
    """End the alarms of members whose file was full. They are raised again if there is still no space."""
    for alarm in alarms(here):
        here.call("maintenance/alarm", action="DEACTIVATE", memberID=alarm["memberID"], alarm=alarm["alarm"])
