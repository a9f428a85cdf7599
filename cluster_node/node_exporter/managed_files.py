"""Metrics of files that were changed after `cluster` had written them."""

import os
from collections.abc import Iterator

from cluster_node.base.files import read_json, write_atomically
from cluster_node.node_exporter.metrics import Row, is_current, text

EXCLUSIVE = ("/etc/", "/usr/local/")  # directories with files that no other program changes
MAX_NAMED = 20  # at most this many changed files get a metric with their path


def update(record: str, path: str, seconds: float) -> None:
    """Write the metrics to `path` if that file is older than the last run of `cluster`, or older than `seconds`.

    `record` is the file with the digests of all managed files.
    """
    recorded = os.stat(record).st_mtime if os.path.exists(record) else 0
    if not is_current(path, seconds, recorded):
        write_atomically(path, text(rows(record)), durable=False)


def rows(record: str) -> Iterator[Row]:
    """Yield the changed files.

    Files that a container engine has replaced with a mount are left out. So are missing files, because their role
    may have been removed.
    """
    try:
        digests = read_json(record)
    except (OSError, ValueError):
        return
    files = [path for path in sorted(digests) if path.startswith(EXCLUSIVE) and not os.path.ismount(path)]
    changed = [path for path in files if digest(path) not in (None, digests[path])]
    yield "files_changed", {}, len(changed)
    for path in changed[:MAX_NAMED]:
        yield "file_changed", {"path": path}, 1


def digest(path: str) -> str | None:
    """Return the SHA-256 of a file; None if it is missing."""
    import hashlib  # imported only when needed, because the import is slow

    try:
        with open(path, "rb") as file:
            return hashlib.sha256(file.read()).hexdigest()
    except OSError:
        return None
