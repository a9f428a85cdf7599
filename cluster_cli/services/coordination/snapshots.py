"""Declare and validate the backups of coordination services, which are made from the services' snapshots."""

from collections.abc import Iterator

from cluster_cli.contract.snapshots import Snapshots, unless_untestable
from cluster_cli.contract.stores import Unsaved
from cluster_cli.services.coordination.engines import ENGINES
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem

ETCD_VERSION = "ETCDCTL_API=3 etcdctl version | grep API"  # prints, for example, "API version: 3.5"


def stores(topology: Topology) -> Iterator[Snapshots | Unsaved]:
    """Yield the store of each service."""
    for name, service in topology.coordination.items():
        engine = ENGINES[service.engine]
        store = Snapshots(
            name=name,
            place=("coordination", name),
            backup=service.backup,
            nodes=service.nodes,
            paths=(engine.data_folder,),
            program=f"{service.engine}.snapshots",
            units=(engine.unit,),
            packages=(service.engine,),
            unused_units=(engine.packaged_unit,) if engine.packaged_unit else (),
            needs_majority=True,
            version_query=ETCD_VERSION if service.engine == "etcd" else "",
            restore_note=f"restart all clients of {name}, because their watches and locks are outdated",
        )
        yield unless_untestable(topology, store, service.engine)


def check_coordination_backups(topology: Topology) -> Iterator[Problem]:
    """Report services with `backup: true` that share their name with a database or cache."""
    for name, service in topology.coordination.items():
        for kind, others in (("database", topology.databases), ("cache", topology.caches)):
            if service.backup and name in others:
                message = f"a {kind} has the same name, so `cluster restore` would be ambiguous"
                yield Problem(("coordination", name), message, "rename one of them")
