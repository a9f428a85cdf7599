"""Manage etcd on this node. Usage: etcd STEP

  look                 report the state of this node
  begin                start a new cluster together with all other nodes
  bring_back           put the data in place that this node had when the service was removed
  launch               start this member with its existing data, and do not wait
  progress             report how far a starting member has copied or loaded the data
  start                start this member with its existing data, and wait until it votes
  withdraw             remove this node from the member list; use this after the node has lost its data
  join                 begin to add this node to the cluster
  finish_join          wait until this node has copied the data, and complete its membership
  trim                 remove the members that are not in the topology
  accounts [--check]   update the accounts; with --check, only list the changes
  retire [stopped]     take this member out of service, and rename its data
  status               report the state of this member for `cluster status`
  healthy              fail unless this member reaches a majority
  leads                fail unless this member is the leader
  defragment           if this member is the leader, defragment all members

The result is JSON. On failure, the program prints the reason and exits with code 1.
"""

from collections.abc import Callable, Mapping
from typing import Any

from cluster_node.base import data_unit
from cluster_node.base.steps import run_step
from cluster_node.etcd import accounts, defragment, membership, server, status

STEPS: Mapping[str, Callable[..., dict[str, Any] | None]] = {
    "look": membership.inspect_node,
    "begin": membership.start_new_cluster,
    "bring_back": server.bring_back,
    "launch": lambda: data_unit.start(server.UNIT),
    "progress": server.start_progress,
    "start": membership.start,
    "withdraw": membership.withdraw,
    "join": membership.join,
    "finish_join": membership.finish_join,
    "trim": membership.remove_former_members,
    "accounts": accounts.update,
    "retire": server.retire,
    "status": status.member_status,
    "healthy": status.check_healthy,
    "leads": status.check_leader,
    "defragment": defragment.defragment,
}


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, STEPS)
