"""Look at and maintain this node of Ceph. Usage: ceph STEP.

status               print the state of this node and of the cluster
metrics              write the file for the node exporter
healthy DAEMON       fail unless this node's daemon works
may-stop DAEMON      wait until Ceph can do without this node's daemon
needed               print why Ceph cannot do without this node
recovery [first]     print what is left of the recovery
room LAYOUT DISKS [early]
                     fail unless the topology's disks have room; with `early`, print false if Ceph does not answer
osd NAME             run the OSD of a disk
change WHAT SETTINGS [--check]
                     make the changes of one part of the role, and print them
"""

import json
from collections.abc import Callable
from functools import partial

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.steps import run_step
from cluster_node.base.waiting import wait_for
from cluster_node.ceph import daemons, layout, monitor, offers, osds, room, status
from cluster_node.ceph.tools import SECONDS, SETTINGS, Changes, Row

MAY_STOP_SECONDS = 300
EARLY_SECONDS = 20  # the run may be the one that repairs the monitors or managers
CHANGES: dict[str, Callable[[Row, Changes], None]] = {
    "monitor": monitor.create,
    "layout": layout.settle,
    "daemons": daemons.prepare,
    "disks": osds.create,
    "weights": osds.weigh,
    "removal": osds.remove,
    "offers": offers.offer,
    "accounts": offers.set_accounts,
}


def change(what: str, settings: str, *options: str) -> Row:
    """Make the changes of one part of the role, and return them."""
    changes = Changes(dry="--check" in options)
    CHANGES[what](json.loads(settings), changes)
    return changes.report()


def may_stop(daemon: str) -> None:
    """Wait until a daemon may stop. Raises RefusedError with Ceph's reason if it may not."""
    reason = partial(daemons.reason_to_run, read_json(SETTINGS), [daemon])
    wait_for(lambda: not reason(), MAY_STOP_SECONDS, reason, period=2)


def check_room(cluster: str, disks: str, *early: str) -> bool:
    """Return whether the room was checked. Raises RefusedError if there is too little."""
    try:
        room.check(json.loads(cluster), json.loads(disks), EARLY_SECONDS if early else SECONDS)
    except RefusedError as error:
        if isinstance(error, room.NoRoomError) or not early:
            raise
        return False
    return True


def main() -> None:
    """Execute the step that the command line names."""
    settings = partial(read_json, SETTINGS)
    steps: dict[str, Callable[..., object]] = {
        "status": lambda: status.describe(settings()),
        "metrics": lambda: status.write_metrics(settings()),
        "healthy": lambda daemon: daemons.require(daemons.obstacle(settings(), daemon)),
        "may-stop": may_stop,
        "needed": lambda: daemons.reason_to_run(settings(), settings()["daemons"]),
        "recovery": lambda *first: status.recovery({**settings(), "is_first": bool(first)}),
        "room": check_room,
        "osd": lambda name: osds.run(settings(), name),
        "change": change,
    }
    run_step(__doc__, steps)
