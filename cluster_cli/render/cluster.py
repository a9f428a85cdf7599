"""Combine a topology with all services."""

from cluster_cli.contract.connection import NO_PATHS, Access
from cluster_cli.contract.service import Cluster
from cluster_cli.services import SERVICES
from cluster_cli.topology.model import Topology


def cluster_of(topology: Topology, access: Access = NO_PATHS) -> Cluster:
    """Return a topology combined with all services.

    Args:
        access: The paths on the control machine. They are only needed to compute the variables of roles.
    """
    return Cluster(topology, SERVICES, access)
