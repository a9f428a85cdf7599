"""Manage ZooKeeper on this node. Usage: zookeeper STEP

  look                 report the state of this node
  begin                start a new ensemble together with all other nodes
  bring_back           put the data in place that this node had when the service was removed
  launch               start this member with its existing data, and do not wait
  progress             report how far a starting member has copied or loaded the data
  start                start this member with its existing data, and wait until it votes
  prepare              write the configuration before the server starts
  run MEGABYTES        run the server with a Java heap of that size
  withdraw             has no effect. `cluster` runs the same steps for ZooKeeper and for etcd. With etcd, this
                       step removes a node that has lost its data from the member list. With ZooKeeper, `join`
                       removes the old entry instead.
  join                 begin to add this node to the ensemble
  finish_join          wait until this node has copied the data, and complete its membership
  trim                 remove the members that are not in the topology
  accounts [--check]   update the accounts; with --check, only list the changes
  retire               take this member out of service, and rename its data directory
  retire_if_removed    retire this member if the other members have removed it
  status               report the state of this member for `cluster status`
  healthy              fail unless this member reaches a majority
  leads                fail unless this member is the leader

The result is JSON. On failure, the program prints the reason and exits with code 1.
"""

from collections.abc import Callable, Mapping
from typing import Any

from cluster_node.base import data_unit
from cluster_node.base.steps import run_step
from cluster_node.zookeeper import accounts, membership, server, status

STEPS: Mapping[str, Callable[..., dict[str, Any] | None]] = {
    "look": membership.node_state,
    "begin": membership.create_ensemble,
    "bring_back": server.bring_back,
    "launch": lambda: data_unit.start(server.UNIT),
    "progress": server.start_progress,
    "start": membership.start,
    "prepare": server.prepare,
    "run": server.run,
    "withdraw": lambda: None,  # ZooKeeper needs no action here (see the usage text above)
    "join": membership.join,
    "finish_join": membership.finish_join,
    "trim": membership.remove_former_members,
    "accounts": accounts.update,
    "retire": server.end_service,
    "retire_if_removed": server.retire_if_removed,
    "status": status.status,
    "healthy": status.check_health,
    "leads": status.check_is_leader,
}


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, STEPS)
