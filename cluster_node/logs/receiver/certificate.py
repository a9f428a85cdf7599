"""Check whether the receiver's certificate has expired.

The receiver closes its port before its certificate expires. A sender that meets an expired certificate restarts
again and again, which also delays its records for the other receiver.
"""

import math
import os
import re
import time
from pathlib import Path

from cluster_node.base.validity import validity_periods

CERT_SETTING = re.compile(r'tls\.myCert="([^"]+)"')
MARKER = "expired"  # this file tells `cluster status` why no logs are accepted
MARGIN_SECONDS = 60  # the certificate counts as expired this much earlier, because a sender's clock can be ahead


def expiry_time(config: str) -> float:
    """Return the Unix time at which the certificate named in `config` expires, or infinity if that is unknown."""
    try:
        paths = CERT_SETTING.findall(Path(config).read_text(encoding="utf-8"))
    except FileNotFoundError:
        return math.inf
    return min((expires_at for _, expires_at in validity_periods(paths).values()), default=math.inf)


def check_expiry(expires_at: float) -> str:
    """If the certificate has expired or is about to expire, create the marker file and return a message.

    Otherwise, return "".
    """
    if time.time() + MARGIN_SECONDS <= expires_at:
        return ""
    if folder := os.environ.get("RUNTIME_DIRECTORY"):  # set by systemd
        Path(folder, MARKER).touch()
    return "the certificate has expired (renew it with `cluster up`)"
