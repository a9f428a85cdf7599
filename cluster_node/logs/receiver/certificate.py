"""Check whether the receiver's certificate has expired.

A sender discards its queue if it receives an expired certificate, but keeps it if the port is closed.
"""

import math
import os
import re
import time
from pathlib import Path

from cluster_node.base.validity import validity

SETTING = re.compile(r'tls\.myCert="([^"]+)"')
MARKER = "expired"  # this file tells `cluster status` why no logs are accepted
MARGIN = 60  # seconds; the clock of a sender can be ahead


def expiry(config: str) -> float:
    """Return the Unix time at which the certificate in a configuration file expires; infinity if it is unknown."""
    try:
        paths = SETTING.findall(Path(config).read_text(encoding="utf-8"))
    except FileNotFoundError:
        return math.inf
    return min((ends for _, ends in validity(paths).values()), default=math.inf)


def expired(ends: float) -> str:
    """Return a message if a certificate that expires at this time must not be used; otherwise an empty text."""
    if time.time() + MARGIN <= ends:
        return ""
    if folder := os.environ.get("RUNTIME_DIRECTORY"):  # set by systemd
        Path(folder, MARKER).touch()
    return "the certificate has expired (renew it with `cluster up`)"
