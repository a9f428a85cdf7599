"""Read and write the "mark" of a share that has two sites.

The mark records which site wrote the files, and how recent the other site's copy of the files is.
"""

import errno
import json
import os
from collections.abc import Iterable
from dataclasses import asdict, dataclass

ATTRIBUTE = "trusted.cluster-site"  # an extended attribute of the share's top directory; only root can see it


@dataclass(frozen=True)
class Mark:
    """The origin of a site's files. The mark is stored with the files, so it is lost if they are lost.

    Attributes:
        site: The site that wrote the files.
        term: The term in which that site began to accept writes. A term is a number that grows whenever an
            operator chooses the active site (see cluster_node/sites/record.py).
        line: A random ID that a share and all copies made from it have in common.
        inherits: The other site's last term, if `site` received all of the other site's files before it took
            over. Otherwise None.
        copied: The time at which the last complete run of rsync began. It is set only at the receiving site.
        final: If this copy was made during a switchover, after the writes had stopped, the term of that
            switchover. Otherwise None.
        saving: Whether this copy may still have files that the source lacks. The next rsync run must keep
            those files in a separate directory instead of deleting them.
    """

    site: str
    term: int
    line: str
    inherits: int | None = None
    copied: float = 0.0
    final: int | None = None
    saving: bool = False


def newest_mark(marks: Iterable[Mark | None]) -> Mark | None:
    """Return the newest mark among one site's bricks. A brick that was down has an older mark, or none."""
    return max(filter(None, marks), key=lambda mark: (mark.term, mark.copied), default=None)


def read_mark(folder: str | int) -> Mark | None:
    """Return the mark of a brick or a mounted share, or None if it has no mark."""
    try:
        return Mark(**json.loads(os.getxattr(folder, ATTRIBUTE)))
    except OSError as error:
        if error.errno not in (errno.ENODATA, errno.ENOENT):
            raise
        return None


def write_mark(folder: int, mark: Mark) -> None:
    """Store the mark of a mounted share."""
    os.setxattr(folder, ATTRIBUTE, json.dumps(asdict(mark)).encode())


def remove_foreign_mark(share: str, brick: str) -> None:
    """Remove the mark if it names another site as the writer. Call this if the share has only one site.

    This protects the files that clients write while the share has only one site. The share can later become a copy
    of the other site again. Because the mark is then missing, rsync sets those files aside instead of deleting
    them.
    """
    if (mark := read_mark(brick)) and mark.site != share:
        os.removexattr(brick, ATTRIBUTE)
