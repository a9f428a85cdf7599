"""The faults of the SAN: a node loses one path or all, or the cluster's target stops."""

from cluster_cli.control.faults import Fault, Request, Victim

WAITING = "writes to the LUNs wait until the fault ends"
SECONDS = 30  # long enough for multipath to give up a path


def cut(victim: Victim, count: int | None = None) -> Request:
    """Return the request to drop the packets to the first portals, or to all."""
    variables = victim.host.vars
    return {"fault": "blackhole", "to": variables["san_portals"][:count], "peer_port": variables["san_port"]}


FAULTS = (
    Fault(
        "path-cut",
        "{node} loses one path to its LUNs",
        lambda victim: cut(victim, 1),
        lambda target: not target.unit,
        only_this_service=True,
        seconds=SECONDS,
        alerts=("SanPathDown",),
        alert_delay=SECONDS,
    ),
    Fault(
        "all-paths-cut",
        "{node} loses all paths to its LUNs",
        cut,
        lambda target: not target.unit,
        needs_force=WAITING,
        only_this_service=True,
        seconds=SECONDS,
        alerts=("SanLunUnreachable",),
        alert_delay=SECONDS,
    ),
    Fault(
        "target-stopped",
        "the iSCSI target on {node} is stopped",
        lambda victim: {"fault": "stop", "units": [victim.target.unit]},
        lambda target: target.unit,
        needs_force=WAITING,
        only_this_service=True,
    ),
)
