"""The GlusterFS command line."""

import subprocess
import time
from xml.etree import ElementTree

from cluster_node.base.errors import RefusedError

# A command is retried if its error message contains one of these texts. Such errors occur while another command
# runs, or shortly after a node has joined the pool.
LATER = ("Another transaction", "Locking failed", "Peer in Cluster", "not connected")
WAIT_SECONDS = 60


def gluster(*words: str) -> str:
    """Return the output of a GlusterFS command. Raise RefusedError if it fails."""
    end = time.monotonic() + WAIT_SECONDS
    while True:
        done = subprocess.run(
            ["gluster", "--mode=script", *words], capture_output=True, text=True, errors="replace", check=False
        )
        if done.returncode == 0:
            return done.stdout
        message = (done.stderr.strip() or done.stdout.strip())[-500:]
        if time.monotonic() > end or not any(each in message for each in LATER):
            raise RefusedError(message)
        time.sleep(1)


def query(*words: str) -> ElementTree.Element:
    """Return the answer of a command as XML."""
    return ElementTree.fromstring(gluster(*words, "--xml"))
