"""Keep the first controller from taking control back while the accounting moves back too.

The second controller can hand over only after it has sent its records. If slurmdbd is away then, it does not
finish in time, and the first controller starts from a state that may be old.
"""

import socket
import time
from contextlib import suppress

from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for
from cluster_node.slurm.tools import ACCOUNTING_PORT, call

ASK_SECONDS, WAIT_SECONDS, RECONNECT_SECONDS = 3.0, 120.0, 10.0


def own_accounting_works() -> bool:
    """Return whether this node's slurmdbd answers from its database."""
    with suppress(OSError, RefusedError), socket.create_connection(("127.0.0.1", ACCOUNTING_PORT), ASK_SECONDS):
        return bool(call("sacctmgr", "list", "clusters", seconds=ASK_SECONDS))
    return False


def wait_for_accounting() -> None:
    """Wait for this node's slurmdbd, for a while. Do not wait if no other controller is in control."""
    with suppress(RefusedError):
        call("sinfo", seconds=ASK_SECONDS)
        wait_for(own_accounting_works, WAIT_SECONDS, "", period=1)
        time.sleep(RECONNECT_SECONDS)
