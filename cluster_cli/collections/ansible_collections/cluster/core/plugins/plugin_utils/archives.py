"""Fetch and check an archive that the topology names."""

from __future__ import annotations

import hashlib
from pathlib import Path

from ansible_collections.cluster.core.plugins.plugin_utils.kubernetes_sources import cache, local_copy

from cluster_cli.base.errors import ClusterError

ALGORITHMS = {64: "sha256", 128: "sha512"}  # by the number of digits


def named_archive(location: str, checksum: str, hint: str) -> Path:
    """Return the checked archive at a path, or the copy of that at a URL. Raises ClusterError with `hint`."""
    try:
        path = local_copy(location)
    except ClusterError as error:
        raise ClusterError(error.what, why=error.why, hint=hint) from None
    return checked(path, checksum, hint, is_fetched=path.parent == cache(), name=location)


def checked(path: Path, checksum: str, hint: str, *, is_fetched: bool, name: str = "") -> Path:
    """Return the path if the file has this checksum. Otherwise, raise ClusterError."""
    with path.open("rb") as file:
        found = hashlib.file_digest(file, ALGORITHMS[len(checksum)]).hexdigest()
    if found != checksum:
        if is_fetched:
            path.unlink(missing_ok=True)  # so that the next run fetches it again
        raise ClusterError(f"{name or path} has the checksum {found}, not {checksum}", hint=hint)
    return path
