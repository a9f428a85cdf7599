"""The files of a receiver, by stream."""

import os
import re
import time

NAME = re.compile(r"(?P<stem>.+?)\.log(?:-(?P<rotated>\d+))?(?P<packed>\.gz)?")
CURRENT = "~"  # sorts after all dates
SETTLED = 2  # after this many seconds, a directory's modification time can be trusted


class StoredLogs:
    """The directories of a receiver: logs/NODE/SERVICE.log and security/NODE.log."""

    def __init__(self, logs: str, security: str) -> None:
        self.logs, self.security = logs, security
        self.cache: dict[str, tuple[float, dict[str, list[str]]]] = {}

    def streams(self) -> dict[str, list[str]]:
        """Return the files of each stream, oldest first, by the stream's name."""
        streams = {f"security/{stem}": files for stem, files in self.cached_files(self.security).items()}
        for node in sorted(os.listdir(self.logs)):
            for stem, files in self.cached_files(os.path.join(self.logs, node)).items():
                streams[f"logs/{node}/{stem}"] = files
        return streams

    def cached_files(self, folder: str) -> dict[str, list[str]]:
        """Return the files of a directory by stem. An unchanged directory is not read again."""
        try:
            changed = os.stat(folder).st_mtime
            if folder not in self.cache or self.cache[folder][0] != changed:
                files = files_by_stem(folder)
                settled = changed < time.time() - SETTLED
                self.cache[folder] = (changed if settled else 0, files)
        except (FileNotFoundError, NotADirectoryError):
            return {}
        return self.cache[folder][1]


def files_by_stem(folder: str) -> dict[str, list[str]]:
    """Return a directory's logs by stem, oldest first. Ignore a .gz file while its original still exists."""
    by_date: dict[str, dict[str, str]] = {}
    for name in sorted(os.listdir(folder), reverse=True):
        if match := NAME.fullmatch(name):
            rotated = match["rotated"] or CURRENT
            by_date.setdefault(match["stem"], {})[rotated] = os.path.join(folder, name)
    return {stem: [files[key] for key in sorted(files)] for stem, files in sorted(by_date.items())}
