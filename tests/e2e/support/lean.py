"""Settings that make `make test` cheaper. `make drill` runs the same tests without these settings."""

import os
import re

DRILL = os.environ.get("CLUSTER_DRILL") == "1"  # set by `make drill`, which tests more faults and repeats them
SLOW_VRRP = "vrrp: {advert_interval: 500ms}"


def without_hardening(topology: str) -> str:
    """Return a topology without hardening, for a lab that tests something else.

    The molecule scenarios and the lab of the README test the services on hardened nodes.
    """
    return topology if DRILL else topology + "hardening: {enabled: false}\n"


def with_slow_vrrp(topology: str) -> str:
    """Return a topology whose load balancers advertise and probe twice a second instead of ten times."""
    if DRILL:
        return topology
    in_flow_style = topology.replace(", virtual_ips:", f", {SLOW_VRRP}, virtual_ips:")
    return re.sub(r"(?m)^( +)virtual_ips:", rf"\1{SLOW_VRRP}\n\g<0>", in_flow_style)
