"""Declare the backups of databases, files and snapshots as targets for `cluster drill`, which injects faults."""

from collections.abc import Iterator

from cluster_cli.contract.backed_up import file_sets, user_file_sets
from cluster_cli.contract.drills import DrillTarget
from cluster_cli.contract.members import Members
from cluster_cli.topology.database_copies import backed_up_databases, backup_nodes_of
from cluster_cli.topology.model import Topology

KEY_FILE = "/etc/cluster/backup.key"
BUCKET_KEY_FILE, BUCKET_CA_FILE = "/etc/cluster/backup-s3.ini", "/etc/cluster/backup-s3.pem"


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield a target for each database and each file set. A target consists of the nodes that store the backups.

    No client needs the backup nodes, so `cluster drill` is allowed to stop all of them at once.
    """
    if not (backup := topology.backup):
        return
    databases, files = backed_up_databases(topology), user_file_sets(topology)
    jobs = dict.fromkeys(databases, "incremental") | dict.fromkeys(file_sets(topology), "files")
    for name, job in jobs.items():
        stores = {node: backup.store_of(node) for node in backup_nodes_of(topology, name)}
        yield DrillTarget(
            f"backup/{name}",
            (Members("backup", name, tuple(stores), needed=0),),
            unit="",
            port=0,
            needs_no_client=True,
            control="backup.drill",
            # If databases are backed up, their targets already test the faults that hit a whole backup node. The
            # other targets then skip these faults.
            only_process=bool(databases) and name not in databases,
            clients_wait=True,
            job=f"cluster-backup@{job}:{name}.service",
            restores_rows=name in databases,
            file_nodes=files[name].nodes if name in files else (),
            key=KEY_FILE,
            repository={node: store.path for node, store in stores.items() if store.s3 is None},
            bucket_key=BUCKET_KEY_FILE if all(store.s3 for store in stores.values()) else "",
            bucket_authority=BUCKET_CA_FILE if all(s.s3 and s.s3.authority for s in stores.values()) else "",
        )
