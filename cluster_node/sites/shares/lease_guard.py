"""End the writes of a brick when its lease ends, even if cluster-sites.service has stopped or hangs."""

import time

from cluster_node.glusterfs import gate
from cluster_node.sites.settings import SharePair, read_all_pairs
from cluster_node.sites.shares.brick import Brick

PERIOD = 0.5


def run() -> None:
    """Check the leases until the service is stopped. The settings are read each time, as a run can change them."""
    while True:
        for pair in read_all_pairs().values():
            if isinstance(pair, SharePair) and pair.site and gate.has_expired(pair.site):
                print(f"{pair.site} takes no writes: its lease has ended", flush=True)
                Brick(pair).set_open(False)
        time.sleep(PERIOD)
