"""Whether monitoring has noticed a fault."""

import json
import math
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from urllib.parse import quote

from cluster_cli.nodes import monitoring
from cluster_cli.operations.drills.fault import Fault
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology

MEASUREMENTS = 2  # the number of monitoring intervals that a fault must last; a shorter one can go unnoticed


@dataclass(frozen=True)
class Noticed:
    """The alerts of a drill.

    Attributes:
        names: The expected alerts that were pending or firing during the drill.
        missing: The reason why the drill fails because of its alerts, or "" if it does not.
        unchecked: A note if no alert was required although the fault has some, otherwise "".
    """

    names: tuple[str, ...] = ()
    missing: str = ""
    unchecked: str = ""


def shortest(topology: Topology, fault: Fault) -> int:
    """Return how many seconds a fault must last for monitoring to be sure to see it; 0 without monitoring."""
    if not topology.monitoring:
        return 0
    return fault.alert_delay + math.ceil(MEASUREMENTS * topology.monitoring.interval / SECOND) + 2


def noticed(workspace: Workspace, fault: Fault, nodes: Sequence[str], began: float, ended: float) -> Noticed:
    """Return which of the fault's expected alerts were pending or firing since the fault began.

    Alerts about other nodes than `nodes` are ignored. Raises ClusterError if no monitoring node answers.
    """
    if not workspace.topology.monitoring or not fault.alerts:
        return Noticed()
    instances = "|".join(["", *nodes])  # the empty name matches alerts about the whole cluster
    series = f'ALERTS{{alertname=~"{"|".join(fault.alerts)}",instance=~"{instances}"}}'
    expression = f"count by (alertname) (max_over_time({series}[{math.ceil(time.time() - began)}s]))"
    path = f"/api/v1/query?query={quote(expression)}"
    answers = monitoring.query(workspace, "prometheus", [path], wanted="the alerts of the drill")
    found = sorted({name for answer in answers.values() if not answer.rc for name in alert_names(answer.stdout)})
    if found:
        return Noticed(tuple(found))
    if ended - began < (needed := shortest(workspace.topology, fault)):
        return Noticed(unchecked=f"alerts were not checked: monitoring needs {needed} s to notice this fault")
    return Noticed(missing=f"no alert noticed the fault: expected {' or '.join(fault.alerts)}")


def alert_names(text: str) -> Iterator[str]:
    """Yield the names in a Prometheus response (its HTTP API, "Instant queries")."""
    yield from (row["metric"]["alertname"] for row in json.loads(text)["data"]["result"])
