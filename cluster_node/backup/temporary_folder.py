"""Provide directories for temporary data."""

import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager

from cluster_node.backup.settings import SCRATCH_DIR


@contextmanager
def temporary_folder(name: str) -> Iterator[str]:
    """Create a directory that is deleted at the end of the block. If the directory exists, empty it first."""
    folder = os.path.join(SCRATCH_DIR, name)
    shutil.rmtree(folder, ignore_errors=True)
    os.makedirs(folder, mode=0o700)
    try:
        yield folder
    finally:
        shutil.rmtree(folder, ignore_errors=True)
