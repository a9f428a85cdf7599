"""List a receiver's log files, grouped by stream. A stream is a log file and its rotated files."""

import os
import re
import time

FILE_NAME = re.compile(r"(?P<stem>.+?)\.log(?:-(?P<rotated>\d+))?(?P<packed>\.gz)?")
CURRENT = "~"  # sort key of the current file; it sorts after the dates of all rotated files
MIN_UNCHANGED_SECONDS = 2  # a directory listing is reused only if the directory had been unchanged for this long


class StoredLogs:
    """A receiver's log files, which are named logs/NODE/SERVICE.log and security/NODE.log."""

    def __init__(self, logs: str, security: str) -> None:
        self.logs, self.security = logs, security
        self.cache: dict[str, tuple[float, dict[str, list[str]]]] = {}

    def streams(self) -> dict[str, list[str]]:
        """Map the name of each stream to its files, oldest first."""
        streams = {f"security/{stem}": files for stem, files in self.cached_files(self.security).items()}
        for node in sorted(os.listdir(self.logs)):
            for stem, files in self.cached_files(os.path.join(self.logs, node)).items():
                streams[f"logs/{node}/{stem}"] = files
        return streams

    def cached_files(self, folder: str) -> dict[str, list[str]]:
        """Return the result of `files_by_stem` for a directory. An unchanged directory is not read again."""
        try:
            mtime = os.stat(folder).st_mtime
            if folder not in self.cache or self.cache[folder][0] != mtime:
                files = files_by_stem(folder)
                is_stable = mtime < time.time() - MIN_UNCHANGED_SECONDS
                self.cache[folder] = (mtime if is_stable else 0, files)
        except (FileNotFoundError, NotADirectoryError):
            return {}
        return self.cache[folder][1]


def files_by_stem(folder: str) -> dict[str, list[str]]:
    """Group a directory's log files by stem (the name before `.log`), with the oldest file of each stem first.

    A .gz file is ignored if the uncompressed file also exists.
    """
    by_date: dict[str, dict[str, str]] = {}
    for name in sorted(os.listdir(folder), reverse=True):
        if match := FILE_NAME.fullmatch(name):
            rotated = match["rotated"] or CURRENT
            by_date.setdefault(match["stem"], {})[rotated] = os.path.join(folder, name)
    return {stem: [files[key] for key in sorted(files)] for stem, files in sorted(by_date.items())}
