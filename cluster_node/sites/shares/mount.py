"""Mounts of a share that only this service can see, because its sandbox has a mount namespace of its own."""

import os
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from contextlib import contextmanager

from cluster_node.base.waiting import wait_for_start
from cluster_node.sites.settings import SharePair

# GlusterFS treats a client with a negative process ID as one of its own programs, and lets it write to a read-only
# volume. The IDs from -1 to about -15 are reserved.
PRIVILEGED = "--client-pid=-99"
MOUNT_SECONDS = 20.0


class Mount:
    """Mounts this site of a share on first use, and again if the client has died.

    Args:
        options: Further options of glusterfs(8).
    """

    def __init__(self, pair: SharePair, *options: str) -> None:
        self.pair, self.options, self.lock = pair, options, threading.Lock()
        self.path = ""
        self.client: subprocess.Popen[bytes] | None = None

    @contextmanager
    def opened(self) -> Iterator[int]:
        """Yield a descriptor of the share's top directory.

        Use it instead of a path. If the client ends, the path leads to an empty directory, and rsync would
        conclude that all files were deleted.
        """
        with self.lock:
            if self.client is None or self.client.poll() is not None:
                self.start()
            top = os.open(self.path, os.O_RDONLY | os.O_DIRECTORY)
        try:
            if not self.is_mounted(top):
                raise OSError(f"the mount of {self.pair.site} has ended")
            yield top
        finally:
            os.close(top)

    def is_mounted(self, folder: str | int) -> bool:
        """Return whether a directory is on another file system than the directory that holds the mount point."""
        return os.stat(folder).st_dev != os.stat(os.path.dirname(self.path)).st_dev

    def start(self) -> None:
        """Start the GlusterFS client, and wait for the mount."""
        pair, self.path = self.pair, tempfile.mkdtemp()
        source = (f"--volfile-server={pair.addresses[pair.node]}", f"--volfile-id={pair.site}")
        quiet = ("--log-file=/dev/null", "--log-level=NONE")
        self.client = subprocess.Popen(["glusterfs", "--no-daemon", *source, *quiet, *self.options, self.path])
        failure = f"{pair.site} cannot be mounted; /dev/fuse must exist, and most copies must run"
        wait_for_start(self.client, lambda: self.is_mounted(self.path), MOUNT_SECONDS, lambda: failure)


def path_of(descriptor: int) -> str:
    """Return the path of an open directory. It is also valid in a child process that inherits the descriptor."""
    return f"/proc/self/fd/{descriptor}"
