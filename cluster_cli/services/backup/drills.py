"""The backups of databases as targets of `cluster drill`."""

from collections.abc import Iterable, Iterator

from cluster_cli.contract.drills import DrillTarget
from cluster_cli.contract.members import Members
from cluster_cli.topology.database_copies import backed_up, backup_nodes_of
from cluster_cli.topology.model import Topology

KEY = "/etc/cluster/backup.key"


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield the backup nodes of each database. No client needs them, so a drill may stop all of them."""
    for name in backed_up(topology):
        group = Members("backup", name, tuple(backup_nodes_of(topology, name)), needed=0)
        job = f"cluster-backup@incremental:{name}.service"
        yield DrillTarget(
            f"backup/{name}",
            (group,),
            unit="",
            port=0,
            clients_wait=True,
            job=job,
            key=KEY,
            repository=repositories(topology, group.nodes),
        )


def repositories(topology: Topology, nodes: Iterable[str]) -> dict[str, str]:
    """Return the directory of each node's repository. Nodes whose repository is in a bucket are left out."""
    stores = {node: topology.backup.store_of(node) for node in nodes} if topology.backup else {}
    return {node: store.path for node, store in stores.items() if store.s3 is None}
