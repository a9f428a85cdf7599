"""The mark of a share with two sites. It says which site wrote the files, and how recent a copy of them is."""

import errno
import json
import os
from collections.abc import Iterable
from dataclasses import asdict, dataclass

ATTRIBUTE = "trusted.cluster-site"  # an extended attribute of the share's top directory; only root can see it


@dataclass(frozen=True)
class Mark:
    """Where the files of a site come from. It is stored with the files, so it is lost together with them.

    Attributes:
        site: The site that wrote the files.
        term: The term of the record (cluster_node/sites/record.py) in which that site began to take writes.
        line: A random ID that a share and all copies made from it have in common.
        inherits: The other site's last term, if the writer got all its files before taking over; otherwise None.
        copied: Only in a copy: the time at which the last complete run of rsync began.
        final: The term of the switch, if this copy was made after the writes had stopped.
        saving: Whether this copy may still have files of its own, which the next run of rsync must save.
    """

    site: str
    term: int
    line: str
    inherits: int | None = None
    copied: float = 0.0
    final: int | None = None
    saving: bool = False


def newest(marks: Iterable[Mark | None]) -> Mark | None:
    """Return the newest of the marks of one site's bricks. A brick that was down has an older one, or none."""
    return max(filter(None, marks), key=lambda mark: (mark.term, mark.copied), default=None)


def read_mark(folder: str | int) -> Mark | None:
    """Return the mark of a brick or a mounted share; None if it has none."""
    try:
        return Mark(**json.loads(os.getxattr(folder, ATTRIBUTE)))
    except OSError as error:
        if error.errno not in (errno.ENODATA, errno.ENOENT):
            raise
        return None


def write_mark(folder: int, mark: Mark) -> None:
    """Store the mark of a mounted share."""
    os.setxattr(folder, ATTRIBUTE, json.dumps(asdict(mark)).encode())


def forget_copy(share: str, brick: str) -> None:
    """Remove the mark if it names another site as the writer. Call this if the share has only one site.

    The share takes writes of its own now. They must be saved if it ever follows the other site again.
    """
    if (mark := read_mark(brick)) and mark.site != share:
        os.removexattr(brick, ATTRIBUTE)
