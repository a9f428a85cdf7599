"""Declare and validate the backups of coordination services, which are made from the services' snapshots."""

from collections.abc import Iterator

from cluster_cli.contract.snapshots import Snapshots
from cluster_cli.services.coordination.engines import ENGINES
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem

ETCD_VERSION = "ETCDCTL_API=3 etcdctl version | grep API"  # prints, for example, "API version: 3.5"


def snapshots(topology: Topology) -> Iterator[Snapshots]:
    """Yield the snapshots of services that are backed up."""
    for name, service in topology.coordination.items():
        engine = ENGINES[service.engine]
        if service.backup:
            yield Snapshots(
                name=name,
                place=("coordination", name),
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


def check_coordination_backups(topology: Topology) -> Iterator[Problem]:
    """Report backed-up services that have no backup node, or that share their name with a database or cache."""
    for name, service in topology.coordination.items():
        if not service.backup:
            continue
        if topology.backup is None:
            message = "there is no backup node for this service"
            yield Problem(("coordination", name, "backup"), message, "add a section `backup` with `nodes`")
        for kind, others in (("database", topology.databases), ("cache", topology.caches)):
            if name in others:
                message = f"a {kind} has the same name, so `cluster restore` would be ambiguous"
                yield Problem(("coordination", name), message, "rename one of them")


def check_backup_nodes_run_no_server(topology: Topology) -> Iterator[Problem]:
    """Report backup nodes that are also members of a coordination service.

    The role `backup` installs the engine for restore tests and masks the engine's packaged unit. Masking the unit
    would stop the node's coordination server.
    """
    tested_engines = {service.engine for service in topology.coordination.values() if service.backup}
    for i, node in enumerate(topology.backup.nodes if topology.backup else ()):
        for name, service in topology.coordination.items():
            would_be_stopped = service.engine in tested_engines and ENGINES[service.engine].packaged_unit
            if would_be_stopped and node in service.nodes and not service.backup:
                message = f"{node} uses {service.engine} for restore tests, so it cannot be a member of `{name}`"
                yield Problem(("backup", "nodes", i), message, "use another node")
