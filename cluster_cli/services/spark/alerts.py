"""Define the alerts about Spark."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import NON_URGENT_FACTOR, Alert, urgent_seconds
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring

METRIC = "cluster_spark"
TAKEOVER_SECONDS = 90  # with ZooKeeper's default sessions, a takeover needs more than a minute
WAITING_SECONDS = 1800


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about the masters, the workers, and applications that get no executor."""
    if not topology.spark:
        return
    later = NON_URGENT_FACTOR * urgent_seconds(monitoring)
    yield Alert(
        "SparkNoActiveMaster",
        f"absent({METRIC}_master_active == 1)",
        "critical",
        "Spark has no active master, so no job can start",
        TAKEOVER_SECONDS,
    )
    summary = "Spark's <server> server on <instance> does not answer"
    yield Alert("SparkServerDown", f"{METRIC}_server_up == 0", "warning", summary, later)
    lost = f"max by (node) ({METRIC}_worker_alive) == 0"
    yield Alert("SparkWorkerLost", lost, "warning", "Spark's master gives no work to <node>", later)
    yield Alert(
        "SparkApplicationsWaiting",
        f"max({METRIC}_applications_waiting) > 0",
        "warning",
        "applications of Spark have been waiting for executors for half an hour",
        WAITING_SECONDS,
    )
