"""Send the files of this site to a node of the other site."""

import errno
import os
import socket
import subprocess
import tempfile
import time
from dataclasses import asdict

from cluster_node.base.commands import stop
from cluster_node.base.copy_server import Request, names
from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for
from cluster_node.glusterfs.marks import read_mark
from cluster_node.sites.settings import SharePair
from cluster_node.sites.shares.mount import Mount, path_of
from cluster_node.sites.shares.relay import CHUNK, relay

MODULE = "files"
SILENT_SECONDS = 120  # rsync gives up if the other side sends nothing for this long
CLOSE_SECONDS = 5.0
CACHE_SECONDS = 1.1  # a GlusterFS client remembers the attributes of files for a second
CONFIG = f"""\
log file = /dev/null
reverse lookup = no
[{MODULE}]
path = {{path}}
read only = yes
use chroot = yes
numeric ids = yes
munge symlinks = no
uid = 0
gid = 0
timeout = {SILENT_SECONDS}
"""


class Sender:
    """Answers GET /PAIR/files with the mark of this site. The connection then carries the protocol of rsync."""

    def __init__(self, pair: SharePair) -> None:
        self.pair, self.mount = pair, Mount(pair)

    def answer(self, request: Request, *, final: bool) -> None:
        """Send the files. If `final` is true, first make sure that they can no longer change."""
        request.close_connection = True
        if not set(names(request.connection.getpeercert())) & set(self.pair.nodes_at(self.pair.other_site)):
            request.send_json(403, {"why": f"only nodes of {self.pair.other_site} get these files"})
            return
        try:
            with self.mount.opened() as top:
                if final:
                    wait_for(lambda: refuses_writes(top), CLOSE_SECONDS, "it still takes writes", 0.05)
                    time.sleep(CACHE_SECONDS)
                if (mark := read_mark(top)) is None:
                    raise RefusedError("its files have no mark")
                request.send_json(200, asdict(mark))
                serve(request.connection, top)
        except (OSError, RefusedError) as error:
            request.send_json(503, {"why": str(error)})


def refuses_writes(top: int) -> bool:
    """Return whether an ordinary client finds the share read-only."""
    try:
        os.utime(top)
    except OSError as error:
        return error.errno == errno.EROFS
    return False


def serve(connection: socket.socket, top: int) -> None:
    """Run a daemon of rsync that can only read this directory, for one connection."""
    # Wait for the client's greeting. Otherwise its HTTP library could buffer the first bytes of rsync.
    greeting = connection.recv(CHUNK)
    near, far = socket.socketpair()
    with near, far, tempfile.NamedTemporaryFile("w", encoding="utf-8") as config:
        config.write(CONFIG.format(path=path_of(top)))
        config.flush()
        words = ["rsync", "--daemon", f"--config={config.name}"]
        daemon = subprocess.Popen(words, stdin=far.fileno(), stdout=far.fileno(), pass_fds=(top,))
        far.close()
        try:
            near.sendall(greeting)
            relay(connection, near, lambda: True)
        finally:
            stop(daemon, CLOSE_SECONDS)
