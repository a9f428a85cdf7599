"""Define the alert about connections that would not survive the loss of their director."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import NON_URGENT_FACTOR, Alert
from cluster_cli.topology.lvs import lvs_balancers
from cluster_cli.topology.model import Topology


def lvs_alerts(topology: Topology, urgent: int) -> Iterator[Alert]:
    """Yield the alert. It also fires if the messages get lost: one director has connections, and another none."""
    if lvs_balancers(topology):
        knows_none = "sum by (instance, address) (cluster_lvs_connections) == 0"
        in_use = (
            'cluster_lvs_connections{state="active"} > 0 and on (instance, address) cluster_virtual_ip_held == 1'
        )
        yield Alert(
            "DirectorNotSynchronised",
            f"max by (instance) (cluster_lvs_synchronising == 0 or ({knows_none} and on (address) ({in_use})))",
            "warning",
            "director <instance> does not know the open connections, so a failover would cut them",
            NON_URGENT_FACTOR * urgent,
        )
