"""Define the alerts about Slurm."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import NON_URGENT_FACTOR, Alert, urgent_seconds
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring
from cluster_node.slurm.tools import METRIC


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about the controllers, the accounting, the compute nodes and their GPUs."""
    if not topology.slurm:
        return
    soon = urgent_seconds(monitoring)
    later = NON_URGENT_FACTOR * soon
    yield Alert("SlurmUnavailable", f"max({METRIC}_accepts_jobs) == 0", "critical", "Slurm accepts no jobs", soon)
    summary = "slurmctld does not answer on <instance>"
    yield Alert("SlurmControllerDown", f"{METRIC}_controller_up == 0", "warning", summary, later)
    summary = "Slurm cannot record its jobs"
    yield Alert("SlurmAccountingDown", f"max({METRIC}_accounting_up) == 0", "warning", summary, later)
    out = f"max by (node) ({METRIC}_node_faulty) == 1"
    yield Alert("SlurmNodeOut", out, "warning", "<node> is down or sick, and gets no jobs", later)
    summary = "GPU <gpu> of <instance> is missing, or reports errors"
    yield Alert("SlurmGpuFault", f"{METRIC}_gpu_well == 0", "warning", summary, soon)
