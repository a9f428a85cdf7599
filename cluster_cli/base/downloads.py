"""Fetch a file that the topology names, keep it in the cache, and check it."""

import hashlib
import re
import shutil
import urllib.request
from http.client import HTTPException
from pathlib import Path

from filelock import FileLock

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import cache_dir, private_directory

SECONDS = 60  # without any data from a server
ALGORITHMS = {64: "sha256", 128: "sha512"}  # by the number of digits


def cache() -> Path:
    """Return the directory for downloads and checksums. Bundles store the files under its name."""
    return private_directory(cache_dir() / "kubernetes")


def checksum_of(path: Path, algorithm: str = "sha256") -> str:
    """Return a file's checksum. It is computed once for each state of the file."""
    info = path.stat()
    state = repr((algorithm, str(path), info.st_ino, info.st_size, info.st_mtime_ns, info.st_ctime_ns))
    note = cache() / f"{hashlib.sha256(state.encode()).hexdigest()}.sum"
    with FileLock(cache() / "checksums.lock"):
        if not (note.exists() and note.stat().st_size):
            with path.open("rb") as file:
                note.write_text(hashlib.file_digest(file, algorithm).hexdigest())
        return note.read_text()


def local_copy(location: str, hint: str) -> Path:
    """Return the file at a path, or download the one at a URL once. Raises ClusterError."""
    if not re.match("https?://", location):
        if not Path(location).is_file():
            raise ClusterError(f"there is no file {location}", hint=hint)
        return Path(location)
    target = cache() / hashlib.sha256(location.encode()).hexdigest()
    with FileLock(f"{target}.lock"):
        if not target.exists():
            partial = target.with_suffix(".part")
            try:
                with urllib.request.urlopen(location, timeout=SECONDS) as reply, partial.open("wb") as file:  # noqa: S310
                    shutil.copyfileobj(reply, file)
            except (OSError, HTTPException) as error:
                raise ClusterError(f"{location} cannot be fetched: {error}", hint=hint) from None
            partial.rename(target)
    return target


def checked(path: Path, checksum: str, hint: str, name: str = "") -> Path:
    """Return the path if the file has this checksum. Otherwise, raise ClusterError."""
    if (found := checksum_of(path, ALGORITHMS[len(checksum)])) != checksum:
        if path.is_relative_to(cache_dir()) and name != str(path):
            path.unlink(missing_ok=True)  # so that the next run fetches it again
        raise ClusterError(f"{name or path} has the checksum {found}, not {checksum}", hint=hint)
    return path
