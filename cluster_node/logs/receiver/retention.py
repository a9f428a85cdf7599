"""Remove stored logs that are too old or use too much space."""

import os
import time
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from typing import NamedTuple

DAY = 86400
ROTATED_SUFFIX_FORMAT = "%Y%m%d%H%M%S"  # the same format as logrotate's `dateformat`
ROTATION_DIVISOR = 20  # a current file is rotated early when it exceeds the size limit divided by this number


class StoredFile(NamedTuple):
    """A log file.

    Attributes:
        folder: The index of its directory in StoredLogs.folders.
        modified: The time of its last change, in seconds since the epoch.
    """

    folder: int
    modified: float
    rotated: bool
    size: int
    path: str


class StoredLogs:
    """The files in the log directories, with limits for their age and total size.

    Attributes:
        folders: For each directory, the number of days to keep its files.
        limit: The size limit for all files in bytes, or 0 for no limit.
        size: The total size in bytes at the last cleanup.
        removed_bytes: The number of bytes that were removed because of the size limit.
    """

    def __init__(self, folders: Mapping[str, int], limit: int) -> None:
        self.folders, self.limit, self.size, self.removed_bytes = folders, limit, 0, 0

    def files(self) -> Iterator[StoredFile]:
        """Yield all files."""
        for index, root in enumerate(self.folders):
            for folder, _, names in os.walk(root):
                for name in names:
                    path = os.path.join(folder, name)
                    with suppress(FileNotFoundError):  # logrotate has just renamed or compressed it
                        status = os.stat(path)
                        yield StoredFile(index, status.st_mtime, not name.endswith(".log"), status.st_size, path)

    def clean_up(self) -> bool:
        """Remove rotated files that are too old. Then remove more, oldest first, until the size limit is met.

        Return whether files were rotated early. In that case, rsyslog must reopen its files. Otherwise it would
        keep writing to the rotated files.
        """
        files = sorted(self.files())
        self.size = sum(file.size for file in files)
        expiry = [time.time() - days * DAY for days in self.folders.values()]
        rotated = [file for file in files if file.rotated]
        self.remove(file for file in rotated if file.modified < expiry[file.folder])
        if not self.limit:
            return False
        self.remove_excess(file for file in rotated if file.modified >= expiry[file.folder])
        return self.rotate_large([file for file in files if not file.rotated])

    def remove_excess(self, files: Iterable[StoredFile]) -> None:
        """Remove files in the given order until the total size fits the limit."""
        size_before = self.size
        self.remove(file for file in files if self.size > self.limit)
        if excess := size_before - self.size:
            self.removed_bytes += excess
            print(f"logs exceeded {self.limit >> 20} MiB: removed the oldest {excess >> 10} KiB", flush=True)

    def remove(self, files: Iterable[StoredFile]) -> None:
        """Remove files, and subtract their sizes from the total."""
        for file in files:
            with suppress(FileNotFoundError):
                os.unlink(file.path)
            self.size -= file.size

    def rotate_large(self, files: list[StoredFile]) -> bool:
        """Rotate the large files among those that rsyslog is writing to, without waiting for logrotate.

        A cleanup removes whole files, so smaller files let it remove fewer logs at a time. Return whether any file
        was rotated.
        """
        large = [file.path for file in files if file.size > self.limit / ROTATION_DIVISOR]
        if self.size > self.limit and not large:
            large = [max(files, key=lambda file: (file.size, file.path)).path]
        for path in large:
            os.rename(path, f"{path}-{time.strftime(ROTATED_SUFFIX_FORMAT)}")
        return bool(large)
