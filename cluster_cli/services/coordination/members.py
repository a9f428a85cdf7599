"""Declare the group of nodes of each coordination service."""

from collections.abc import Iterator
from functools import partial

from cluster_cli.contract.document import Document
from cluster_cli.contract.members import DataFormat, Members, fixed_size_hint, majority
from cluster_cli.services.coordination.engines import ENGINES
from cluster_cli.services.coordination.status import STATUS, VOTING_STATES
from cluster_cli.topology.model import Topology


def members(topology: Topology) -> Iterator[Members]:
    """Yield the nodes of each service. A majority of them must be healthy, and each node has all the data."""
    for name, service in topology.coordination.items():
        yield Members(
            "coordination service",
            name,
            service.nodes,
            needed=majority(service.nodes),
            is_healthy=partial(is_voting, name),
            has_replicas=True,
            # When its last member is upgraded, etcd raises the version of the cluster. Older members then refuse
            # to start.
            data_format=DataFormat("etcd") if service.engine == "etcd" else None,
            copying_units=(ENGINES[service.engine].unit,),
            removal_hint=fixed_size_hint(f"coordination.{name}.nodes"),
        )


def is_voting(name: str, document: Document, node: str) -> bool:
    """Return whether a node votes, which it does as the leader or as a follower."""
    return STATUS.of(document)[name]["nodes"][node]["state"] in VOTING_STATES
