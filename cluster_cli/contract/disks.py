"""Declare the disks that a service formats. `plan` shows them, and `up` refuses those that hold other data."""

from dataclasses import dataclass


@dataclass(frozen=True)
class DiskUse:
    """A block device that a role formats if it is empty.

    The role must check that itself, with `cluster_node.base.disks`, and never erase a disk. Only `cluster up
    --erase-disk` does that.

    Attributes:
        purpose: What the disk is for, in messages, such as "DRBD resource data".
        signature: The type and the UUID that wipefs(8) shows once the role has formatted the disk.
        uuid_secret: The secret that has the UUID, if the topology does not determine it.
        hint: What to do if the disk cannot be used, other than choosing another.
    """

    node: str
    device: str
    purpose: str
    signature: tuple[str, str]
    uuid_secret: str = ""
    hint: str = ""

    @property
    def name(self) -> str:
        """Return the name by which the user consents to erasing the disk."""
        return f"{self.node}:{self.device}"
