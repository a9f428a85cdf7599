"""Observe and repair DRBD on this node. Usage: drbd STEP

  status                report the running resources, and the saved copies
  progress              report what keeps this node from taking over from a running primary; empty if nothing
  room NAME             report how many bytes a saved copy needs, and how many are free
  connect NAME          connect to the other node, which never discards changes
  retire NAME NODE      demote this node, whose name is NODE, and mark its copy as outdated
  save NAME             copy the retired copy to a file for some seconds, and report the progress
  discard NAME NODE     let the other node overwrite the changes of this copy, which must have been saved

The result is JSON. On failure, the program prints the reason and exits with code 1.
"""

from cluster_node.base.steps import run_step
from cluster_node.drbd import repair, state


def main() -> None:
    """Execute the step that the command line names."""
    run_step(
        __doc__,
        {
            "status": state.status,
            "progress": state.progress,
            "room": repair.room,
            "connect": repair.connect,
            "retire": repair.retire,
            "save": repair.save,
            "discard": repair.discard,
        },
    )
