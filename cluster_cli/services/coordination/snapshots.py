"""Backups of coordination services, which are made from their snapshots."""

from collections.abc import Iterator

from cluster_cli.contract.snapshots import Snapshots
from cluster_cli.services.coordination.engines import ENGINES
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem


def snapshots(topology: Topology) -> Iterator[Snapshots]:
    """Yield the snapshots of services that are backed up."""
    for name, service in topology.coordination.items():
        engine = ENGINES[service.engine]
        if service.backup:
            yield Snapshots(
                name=name,
                place=("coordination", name),
                nodes=service.nodes,
                paths=(engine.data,),
                program=f"{service.engine}.snapshots",
                units=(engine.unit,),
                packages=engine.packages,
                unused_units=(engine.packaged_unit,) if engine.packaged_unit else (),
            )


def backups_are_possible(topology: Topology) -> Iterator[Problem]:
    """Report backed-up services that have no backup node, or that have the name of a database or cache."""
    for name, service in topology.coordination.items():
        if not service.backup:
            continue
        if topology.backup is None:
            what = "there is no backup node for this service"
            yield Problem(("coordination", name, "backup"), what, "add a section `backup` with its nodes")
        for kind, others in (("database", topology.databases), ("cache", topology.caches)):
            if name in others:
                what = f"a {kind} has the same name, and `cluster restore` could mean either"
                yield Problem(("coordination", name), what, "rename one of them")


def backup_nodes_have_no_server(topology: Topology) -> Iterator[Problem]:
    """Report backup nodes that also run a coordination service: the role `backup` would stop its server."""
    tested = {service.engine for service in topology.coordination.values() if service.backup}
    for i, node in enumerate(topology.backup.nodes if topology.backup else ()):
        for name, service in topology.coordination.items():
            stops = service.engine in tested and ENGINES[service.engine].packaged_unit
            if stops and node in service.nodes and not service.backup:
                what = f"{node} tests backups with {service.engine}, so it cannot be a node of {name}"
                yield Problem(("backup", "nodes", i), what, "use another node")
