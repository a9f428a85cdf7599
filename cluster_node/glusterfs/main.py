"""Manage GlusterFS on this node. Usage: glusterfs STEP

  rejoin         let a replaced machine rejoin the pool; run this before GlusterFS starts
  close          make the bricks of two-site shares read-only; run this before GlusterFS starts
  start_bricks   start the bricks that GlusterFS failed to start; run this after GlusterFS has started
  reconcile      give this node definitions of the shares that the other nodes accept
  filter         keep writable bricks writable after GlusterFS has rewritten their volume files
  prepare        create the directories of the bricks
  report_ids     store the IDs with which this node exports shares that have no NFS export ID yet
  apply          create and change all shares of the pool
  list           print what `apply` would do
  restore        rebuild this node's lost bricks
  state          print the state of this node's bricks as JSON
  check          fail if a brick on this node is not running
  check_others   fail if this node must stay online because another brick is down or not healed

On failure, the program prints the reason and exits with code 1.
"""

import json
import sys
from collections.abc import Callable, Mapping

from cluster_node.base.errors import RefusedError
from cluster_node.glusterfs import apply, bricks, copies, definitions, disks, export_ids, gate, pool
from cluster_node.glusterfs.settings import Settings, read_settings

STEPS: Mapping[str, Callable[[Settings], object]] = {
    "rejoin": pool.rejoin,
    "close": gate.make_all_read_only,
    "start_bricks": bricks.start_missing,
    "reconcile": definitions.reconcile,
    "filter": gate.apply_flags,
    "prepare": disks.prepare,
    "report_ids": export_ids.report_former_ids,
    "apply": apply.apply,
    "list": apply.list_changes,
    "restore": disks.restore,
    "state": lambda settings: print(json.dumps(copies.brick_states(settings))),
    "check": copies.check_own_bricks,
    "check_others": copies.check_other_bricks,
}


def main() -> None:
    """Execute the step that the command line names."""
    if len(sys.argv) != 2 or sys.argv[1] not in STEPS:
        sys.exit(__doc__)
    try:
        STEPS[sys.argv[1]](read_settings())
    except (RefusedError, OSError) as error:
        sys.exit(str(error))
