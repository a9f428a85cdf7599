"""Define the alerts about Pacemaker."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import NON_URGENT_FACTOR, Alert, urgent_seconds
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring

METRIC = "cluster_pacemaker"


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts. Several members report the same fact, so most rules drop the label `instance`."""
    if not topology.pacemaker:
        return
    urgent = urgent_seconds(monitoring)
    later = NON_URGENT_FACTOR * urgent
    yield Alert(
        "PacemakerFencingFailed",
        f"max by (node, reason) ({METRIC}_fencing_failed) == 1",
        "critical",
        "<node> could not be fenced (<reason>), so Pacemaker starts none of its resources elsewhere",
        0,
    )
    yield Alert(
        "PacemakerNoQuorum",
        f"{METRIC}_quorum == 0",
        "critical",
        "<instance> is not part of a Pacemaker cluster with quorum, so it runs no resources",
        urgent,
    )
    yield Alert(
        "PacemakerResourceDown",
        f"max by (resource) ({METRIC}_resource_running) == 0",
        "critical",
        "the resource <resource> runs on no node",
        urgent,
    )
    yield Alert(
        "PacemakerResourceFailing",
        f"max by (resource, node) ({METRIC}_resource_barred) == 1",
        "warning",
        "<resource> has failed so often on <node> that it may not run there",
        urgent,
    )
    yield Alert(
        "PacemakerLinkDown",
        f"{METRIC}_link_up == 0 and on (instance, node) {METRIC}_link_up == 1",
        "warning",
        "<instance> does not reach <node> over Corosync's link <link>",
        later,
    )
    if topology.pacemaker.quorum_device:
        yield Alert(
            "PacemakerQuorumDeviceLost",
            f"{METRIC}_quorum_device_up == 0",
            "warning",
            "<instance> does not reach the quorum device, so the next failure can stop all resources",
            later,
        )
