"""Combine a topology with the definitions of all services."""

from cluster_cli.contract.connection import NO_PATHS, Access
from cluster_cli.contract.service import Cluster
from cluster_cli.services import SERVICES
from cluster_cli.topology.model import Topology


def cluster_of(topology: Topology, access: Access = NO_PATHS) -> Cluster:
    """Return the `Cluster` that combines a topology with the definitions of all services.

    Args:
        access: The paths on the control machine. They are needed only to compute role variables.
    """
    return Cluster(topology, SERVICES, access)
