"""Manage a standby node's copies (delayed replicas) of databases. Usage: standby STEP [DATABASE ...]

  look                    report the state of all copies
  copy DATABASE [again]   create the copy; with `again`, replace an existing one
  progress DATABASE       report the progress of `copy`
  follow DATABASE         keep the copy replicating, until the service stops
  healthy DATABASE        fail if the copy does not replicate, or has the wrong delay
  hold DATABASE           stop applying changes, but keep receiving them
  release DATABASE        resume applying changes after `hold`
  end_others              stop the copies of databases that are no longer in the settings

The result is JSON. On failure, the program prints the reason and exits with code 1.
"""

from collections.abc import Callable, Mapping
from typing import Any

import pymysql

from cluster_node.base.steps import run_step
from cluster_node.standby import copy, follow, hold, progress, state, units

STEPS: Mapping[str, Callable[..., Any]] = {
    "look": state.copy_states,
    "healthy": state.check_health,
    "copy": copy.copy,
    "progress": progress.read_progress,
    "end_others": units.stop_obsolete_units,
    "follow": follow.follow,
    "hold": hold.hold,
    "release": hold.release,
}


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, STEPS, pymysql.MySQLError)
