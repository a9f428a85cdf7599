"""Make a brick read-only when its lease expires, even if cluster-sites.service has stopped or hangs.

The lease is the time for which a site can accept writes without contact with the witness or the other site.
"""

import time

from cluster_node.base.watchdog import Watchdog
from cluster_node.glusterfs import gate
from cluster_node.sites.settings import SharePair, read_all_pairs
from cluster_node.sites.shares.brick import Brick

PERIOD = 0.5


def run() -> None:
    """Check the leases until the service is stopped. Reread the settings each time: Ansible can change them."""
    watchdog = Watchdog()
    while True:
        watchdog.notify()
        for pair in read_all_pairs().values():
            if isinstance(pair, SharePair) and pair.site and gate.has_expired(pair.site):
                print(f"{pair.site} stops accepting writes: its lease has expired", flush=True)
                Brick(pair).set_open(False)
        time.sleep(PERIOD)
