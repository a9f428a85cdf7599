"""Collect metrics of files that were changed after `cluster` wrote them."""

import os
from collections.abc import Iterator

from cluster_node.base.files import read_json
from cluster_node.base.metrics import Sample, write_samples
from cluster_node.node_exporter.metrics import HELP, is_current

EXCLUSIVE_DIRS = ("/etc/", "/usr/local/")  # no other program changes the managed files in these directories
MAX_LISTED = 20  # at most this many changed files get a metric with their path


def update(digests_file: str, path: str, max_age: float) -> None:
    """Write the metrics to `path` if that file is older than the last run of `cluster`, or older than `max_age`.

    `digests_file` has the digests of all managed files. `max_age` is in seconds.

    Metrics that list a changed file are always written again, because a file also seems changed while `cluster`
    replaces it.
    """
    recorded_at = os.stat(digests_file).st_mtime if os.path.exists(digests_file) else 0
    if not is_current(path, max_age, recorded_at) or lists_changed_files(path):
        write_samples(path, "cluster", rows(digests_file), HELP)


def lists_changed_files(path: str) -> bool:
    """Return whether the metrics in the file `path` list a changed file."""
    with open(path, encoding="utf-8") as file:
        return "cluster_file_changed{" in file.read()


def rows(digests_file: str) -> Iterator[Sample]:
    """Yield the number of changed files, and a metric for each of the first MAX_LISTED of them.

    A file does not count as changed if a container engine has replaced it with a mount. A missing file does not
    count either, because the role that wrote the file might have been removed from the node.
    """
    try:
        digests = read_json(digests_file)
    except (OSError, ValueError):
        return
    files = [path for path in sorted(digests) if path.startswith(EXCLUSIVE_DIRS) and not os.path.ismount(path)]
    changed = [path for path in files if file_digest(path) not in (None, digests[path])]
    yield "files_changed", {}, len(changed)
    for path in changed[:MAX_LISTED]:
        yield "file_changed", {"path": path}, 1


def file_digest(path: str) -> str | None:
    """Return the SHA-256 digest of a file, or None if the file cannot be read."""
    import hashlib  # imported only when needed, because the import is slow

    try:
        with open(path, "rb") as file:
            return hashlib.sha256(file.read()).hexdigest()
    except OSError:
        return None
