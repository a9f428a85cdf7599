"""Define the extra disks of a lab node."""

import re

from pydantic import Field

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import Size

MAX_DISKS = 8
LAB_DISK = "/dev/disk/by-id/lab-"  # the name of a disk follows
UNSTABLE_NAME = re.compile(r"/dev/((sd|vd|xvd|hd|ubd)[a-z]+|nvme[0-9np]+|dm-|md|loop|mapper/mpath[a-z]+)[0-9]*")


class Disk(Model):
    """An extra disk of a lab node."""

    size: Size = Field(description="Size of the disk. It can grow later, but it never shrinks.")
