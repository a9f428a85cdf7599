"""Send this site's files to a node of the other site."""

import errno
import os
import socket
import subprocess
import tempfile
import time
from dataclasses import asdict

from cluster_node.base.commands import stop_process
from cluster_node.base.copy_server import RequestHandler, dns_names
from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for
from cluster_node.glusterfs.marks import read_mark
from cluster_node.sites.settings import SharePair
from cluster_node.sites.shares.mount import Mount, descriptor_path
from cluster_node.sites.shares.relay import CHUNK_BYTES, relay

RSYNC_MODULE = "files"
IDLE_SECONDS = 120  # rsync gives up if the other side sends nothing for this long
CLOSE_SECONDS = 5.0
CACHE_SECONDS = 1.1  # a GlusterFS client caches file attributes for one second
CONFIG = f"""\
log file = /dev/null
reverse lookup = no
[{RSYNC_MODULE}]
path = {{path}}
read only = yes
use chroot = yes
numeric ids = yes
munge symlinks = no
uid = 0
gid = 0
timeout = {IDLE_SECONDS}
"""


class Sender:
    """Responds to GET /PAIR/files with the share's mark, an attribute that records which site wrote the files.

    After the response, the connection carries the rsync protocol.
    """

    def __init__(self, pair: SharePair) -> None:
        self.pair, self.mount = pair, Mount(pair)

    def answer(self, request: RequestHandler, *, final: bool) -> None:
        """Send the files. If `final` is true, first make sure that they can no longer change."""
        request.close_connection = True
        if not set(dns_names(request.connection.getpeercert())) & set(self.pair.nodes_at(self.pair.other_site)):
            request.send_json(403, {"why": f"only nodes of {self.pair.other_site} may read these files"})
            return
        try:
            with self.mount.open_root() as root_fd:
                if final:
                    wait_for(lambda: refuses_writes(root_fd), CLOSE_SECONDS, "it still accepts writes", 0.05)
                    time.sleep(CACHE_SECONDS)
                if (mark := read_mark(root_fd)) is None:
                    raise RefusedError("its files have no mark")
                request.send_json(200, asdict(mark))
                serve_rsync(request.connection, root_fd)
        except (OSError, RefusedError) as error:
            request.send_json(503, {"why": str(error)})


def refuses_writes(root_fd: int) -> bool:
    """Return whether the share is read-only for an unprivileged client."""
    try:
        os.utime(root_fd)
    except OSError as error:
        return error.errno == errno.EROFS
    return False


def serve_rsync(connection: socket.socket, root_fd: int) -> None:
    """Run an rsync daemon for one connection. The daemon gives read-only access to the directory `root_fd`."""
    # Wait for the client's greeting. Otherwise, the client's HTTP library could buffer the daemon's first bytes.
    greeting = connection.recv(CHUNK_BYTES)
    relay_end, rsync_end = socket.socketpair()
    with relay_end, rsync_end, tempfile.NamedTemporaryFile("w", encoding="utf-8") as config:
        config.write(CONFIG.format(path=descriptor_path(root_fd)))
        config.flush()
        args = ["rsync", "--daemon", f"--config={config.name}"]
        daemon = subprocess.Popen(args, stdin=rsync_end.fileno(), stdout=rsync_end.fileno(), pass_fds=(root_fd,))
        rsync_end.close()
        try:
            relay_end.sendall(greeting)
            relay(connection, relay_end, lambda: True)
        finally:
            stop_process(daemon, CLOSE_SECONDS)
