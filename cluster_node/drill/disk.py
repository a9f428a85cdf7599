"""Inject the fault "full disk".

The file that fills the disk is unlinked, so its space is freed when this process exits.
"""

import os
import tempfile
from collections.abc import Mapping
from typing import IO, Any

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError

MAX_CHUNK_BYTES = 16 << 20
MIN_CHUNK_BYTES = 4096


def fill(request: Mapping[str, Any]) -> "IO[bytes]":
    """Fill the disk that holds the directory request["path"], and return the filler file, which must stay open.

    In a lab (a test cluster in containers), raise RefusedError unless the disk is a tmpfs. All other disks of a
    lab belong to the host that runs the containers.
    """
    if request["lab"] and run("stat", "--file-system", "--format=%T", request["path"]).strip() != "tmpfs":
        raise RefusedError(f"{request['path']} is on the disk of the machine that runs the lab")
    file = tempfile.TemporaryFile(dir=request["path"], buffering=0)  # noqa: SIM115  # open until the fault ends
    size = MAX_CHUNK_BYTES
    while size >= MIN_CHUNK_BYTES:
        try:
            free = os.statvfs(request["path"]).f_bavail
            os.posix_fallocate(file.fileno(), os.fstat(file.fileno()).st_size, size)
            if not free:  # only root's reserve is left, so the disk is full for all other accounts
                break
        except OSError:
            size //= 2
    return file
