"""Define the faults of Ceph's disks for `cluster drill`."""

from functools import partial

from cluster_cli.control.faults import Fault, Request, Victim
from cluster_node.ceph.tools import disk_unit


def first_disk(fault: str, victim: Victim) -> Request:
    """Return the request for a fault of the OSD on a node's first disk."""
    disks = victim.workspace.topology.nodes[victim.host.name].osd_disks
    return {"fault": fault, "units": [disk_unit(disk) for disk in disks[:1]]}


FAULTS = (
    Fault(
        "osd-killed", "the OSD of a disk of {node} crashes", partial(first_disk, "kill"), only_this_service=True
    ),
    Fault(
        "disk-hangs",
        "a disk of {node} stops answering",
        partial(first_disk, "freeze"),
        only_this_service=True,
        alerts=("CephDiskDown",),
        alert_delay=30,
    ),
)
