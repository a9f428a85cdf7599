"""Manage replication on this node. Usage: replication STEP [ARGUMENT ...]

  look                           report the state of this node
  start                          start the server, read-only
  make                           create a new, empty database
  adopt                          accept writes with the data that the server had before `cluster` managed it
  account                        update the replication account
  promote [POSITION [SECONDS]]   apply all changes up to POSITION, then become the primary
  apply POSITION                 apply all changes up to POSITION
  close                          stop accepting writes
  open                           accept writes again after `close`
  cut                            disconnect replicas that are not in the topology
  stop_receiving                 stop receiving changes, but keep applying them
  follow NODE                    replicate from NODE
  delay                          set the replication delay that the topology specifies
  hold                           stop applying changes, but keep receiving them
  release                        apply changes again after `hold`
  halt                           kill the server
  healthy                        fail if this replica is not healthy
  wake                           resume replication after the server has started
  give NODE                      send a copy of all data to NODE
  receive DONOR SOURCE           replace the data with a copy from DONOR, then replicate from SOURCE
  progress                       report the progress of the copy that this node receives

The result is JSON. On failure, the program prints the reason and exits with code 1.
"""

from collections.abc import Callable, Mapping
from typing import Any

import pymysql

from cluster_node.base.steps import run_step
from cluster_node.replication import (
    account,
    catch_up,
    connections,
    copies,
    copy_progress,
    delay,
    follow,
    resume,
    service,
    state,
    writes,
)  # fmt: skip

STEPS: Mapping[str, Callable[..., dict[str, Any] | None]] = {
    "look": state.node_state,
    "start": service.start,
    "make": writes.create,
    "adopt": writes.adopt,
    "account": account.update_account,
    "promote": writes.promote,
    "apply": catch_up.apply_up_to,
    "close": writes.stop_writes,
    "cut": connections.disconnect_unknown_replicas,
    "open": writes.resume_writes,
    "stop_receiving": follow.stop_receiving,
    "follow": follow.follow,
    "delay": delay.set_delay,
    "hold": delay.hold,
    "release": delay.release,
    "halt": service.kill,
    "healthy": follow.check_health,
    "wake": resume.resume,
    "give": copies.send,
    "receive": copies.receive,
    "progress": copy_progress.read_progress,
}


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, STEPS, pymysql.MySQLError)
