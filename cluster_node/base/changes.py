"""The format of an incremental backup of files or objects: all changes since a full backup.

A full backup is a tar archive in `tree_order`. An incremental one begins with the member DELETED, which lists the
names that are gone, each followed by a zero byte. The new and changed entries follow in the same order.
"""

import heapq
import io
import tarfile
from collections.abc import Iterable, Iterator

from cluster_node.base.tar_members import DamagedArchiveError, Member, Read, members, padded, tree_order

DELETED = ".cluster-deleted"


def deletions(names: Iterable[str]) -> Member:
    """Return the first member of an incremental backup."""
    content = "".join(f"{name}\0" for name in names).encode(errors="surrogateescape")
    info = tarfile.TarInfo(DELETED)
    info.size, size = len(content), padded(len(content))
    return Member(DELETED, True, info.size, info.tobuf(), io.BytesIO(content.ljust(size, b"\0")).read, size)


def merged(full: Read, incremental: Read) -> Iterator[Member]:
    """Yield the members that a full backup would have had at the time of an incremental one."""
    changed = members(incremental)
    first = next(changed, None)
    if first is None or first.name != DELETED:
        raise DamagedArchiveError("the incremental backup has no list of deleted files")
    deleted = set(b"".join(first.content()).decode(errors="surrogateescape").split("\0"))
    kept = (member for member in members(full) if member.name not in deleted)
    last_name = None
    for member in heapq.merge(changed, kept, key=lambda member: tree_order(member.name)):
        if member.name != last_name:  # of two members with one name, the changed one comes first
            yield member
        last_name = member.name
