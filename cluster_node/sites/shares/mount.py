"""Mount a share for this service. Only the service sees the mount, because it has a private mount namespace."""

import os
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from contextlib import contextmanager

from cluster_node.base.waiting import wait_for_start
from cluster_node.sites.settings import SharePair

# This option lets a client write to a read-only volume, because GlusterFS treats a client with a negative process
# ID as an internal program. The IDs from -1 to about -15 are reserved.
PRIVILEGED_OPTION = "--client-pid=-99"
MOUNT_SECONDS = 20.0


class Mount:
    """Mounts this site's volume of a share on first use, and mounts it again if the GlusterFS client has died.

    Args:
        options: Additional options for glusterfs(8).
    """

    def __init__(self, pair: SharePair, *options: str) -> None:
        self.pair, self.options, self.lock = pair, options, threading.Lock()
        self.path = ""
        self.client: subprocess.Popen[bytes] | None = None

    @contextmanager
    def open_root(self) -> Iterator[int]:
        """Yield a descriptor of the share's top directory.

        Use the descriptor instead of a path. If the client exits, the path leads to an empty directory, and rsync
        would conclude that all files were deleted.
        """
        with self.lock:
            if self.client is None or self.client.poll() is not None:
                self.start()
            root_fd = os.open(self.path, os.O_RDONLY | os.O_DIRECTORY)
        try:
            if not self.is_mounted(root_fd):
                raise OSError(f"{self.pair.site} is no longer mounted")
            yield root_fd
        finally:
            os.close(root_fd)

    def is_mounted(self, folder: str | int) -> bool:
        """Return whether a directory is on a different file system from the mount point's parent directory."""
        return os.stat(folder).st_dev != os.stat(os.path.dirname(self.path)).st_dev

    def start(self) -> None:
        """Start the GlusterFS client, and wait for the mount."""
        pair, self.path = self.pair, tempfile.mkdtemp()
        source = (f"--volfile-server={pair.addresses[pair.node]}", f"--volfile-id={pair.site}")
        quiet = ("--log-file=/dev/null", "--log-level=NONE")
        self.client = subprocess.Popen(["glusterfs", "--no-daemon", *source, *quiet, *self.options, self.path])
        failure = f"{pair.site} cannot be mounted; /dev/fuse must exist, and most bricks must be running"
        wait_for_start(self.client, lambda: self.is_mounted(self.path), MOUNT_SECONDS, lambda: failure)


def descriptor_path(descriptor: int) -> str:
    """Return the path of an open directory. The path also works in a child that inherits the descriptor."""
    return f"/proc/self/fd/{descriptor}"
