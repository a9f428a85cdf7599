"""Declare the disks of a service. `validate` refuses a disk with two owners, and `up` one with other data."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from cluster_cli.topology.disks import WORLDWIDE_NAME, disk_identity
from cluster_cli.topology.problems import FieldPath, Problem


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


@dataclass(frozen=True)
class DiskClaim:
    """A field of the topology that gives a block device to an owner, which writes to it.

    Attributes:
        nodes: The nodes on which `device` is the name of this disk.
        owner: What writes to it, in messages. Claims with the same owner may share a disk.
    """

    path: FieldPath
    nodes: tuple[str, ...]
    device: str
    owner: str


def double_claims(claims: Iterable[DiskClaim]) -> Iterator[Problem]:
    """Report each claim of a disk that an earlier one has. A worldwide name means the same disk on all nodes."""
    earlier: dict[tuple[str, str], list[tuple[str, str]]] = {}
    for claim in claims:
        disk, part = disk_identity(claim.device)
        places = [(node, disk) for node in (("",) if WORLDWIDE_NAME.fullmatch(claim.device) else claim.nodes)]
        others = (row for place in places for row in earlier.get(place, ()) if row[0] != claim.owner)
        if other := next((owner for owner, its in others if its == part or not (its and part)), None):
            yield Problem(claim.path, f"this disk also belongs to {other}", "give each its own disk")
        for place in places:
            earlier.setdefault(place, []).append((claim.owner, part))
