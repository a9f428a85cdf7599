"""Keep a second process out of long work that does not hold the cluster's lock all the time."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from filelock import FileLock, Timeout

from cluster_cli.base.errors import ClusterError, Exit


@contextmanager
def exclusively(path: Path, refusal: str) -> Iterator[None]:
    """Hold a lock file. Raises ClusterError (exit 75) with the text `refusal` if another process does."""
    lock = FileLock(path)
    try:
        lock.acquire(timeout=0)
    except Timeout:
        raise ClusterError(refusal, hint="wait for it", code=Exit.LOCKED) from None
    try:
        yield
    finally:
        lock.release()
