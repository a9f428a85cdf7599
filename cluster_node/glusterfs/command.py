"""Run the `gluster` command."""

import subprocess
import time
from xml.etree import ElementTree

from cluster_node.base.errors import RefusedError

# A command is retried if its error message contains one of these texts. Such errors occur while another command
# runs, or shortly after a node has joined the pool.
TRANSIENT_ERRORS = ("Another transaction", "Locking failed", "Peer in Cluster", "not connected")
RETRY_TIMEOUT = 60


def gluster(*args: str) -> str:
    """Return the output of a GlusterFS command. Raise RefusedError if it fails."""
    deadline = time.monotonic() + RETRY_TIMEOUT
    while True:
        result = subprocess.run(
            ["gluster", "--mode=script", *args], capture_output=True, text=True, errors="replace", check=False
        )
        if result.returncode == 0:
            return result.stdout
        message = (result.stderr.strip() or result.stdout.strip())[-500:]
        if time.monotonic() > deadline or not any(fragment in message for fragment in TRANSIENT_ERRORS):
            raise RefusedError(message)
        time.sleep(1)


def query(*args: str) -> ElementTree.Element:
    """Run a GlusterFS command, and return its parsed XML output."""
    return ElementTree.fromstring(gluster(*args, "--xml"))
