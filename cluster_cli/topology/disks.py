"""Define the extra disks of a lab node, and tell what the name of a disk says about it."""

import re

from pydantic import Field

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import Size

MAX_DISKS = 8
LAB_DISK = "/dev/disk/by-id/lab-"  # the name of a disk follows
UNSTABLE_NAME = re.compile(r"/dev/((sd|vd|xvd|hd|ubd)[a-z]+|nvme[0-9np]+|dm-|md|loop|mapper/mpath[a-z]+)[0-9]*")
# The names that udev and multipath give to a disk with a worldwide ID: a NAA of SCSI, or an EUI of NVMe.
WORLDWIDE_NAME = re.compile(
    r"/dev/(?:disk/by-id/(?:wwn-(?:0x|eui\.)|scsi-3|nvme-eui\.|dm-uuid-(?:part\d+-)?mpath-(?:3|eui\.))"
    r"|(?:mapper/|disk/by-id/dm-name-)(?:3|eui\.)(?=[0-9a-f]{16}))([0-9a-f]+)(?:-part\d+)?",
    re.IGNORECASE,
)
PARTITION = re.compile(r"-part(\d+)(?=-mpath-|$)")


def disk_identity(path: str) -> tuple[str, str]:
    """Return a disk's worldwide ID, or else its path; and the number of the partition, if the path names one."""
    worldwide, partition = WORLDWIDE_NAME.fullmatch(path), PARTITION.search(path)
    return worldwide[1].lower() if worldwide else PARTITION.sub("", path), partition[1] if partition else ""


class Disk(Model):
    """An extra disk of a lab node."""

    size: Size = Field(description="Size of the disk. It can grow later, but it never shrinks.")
