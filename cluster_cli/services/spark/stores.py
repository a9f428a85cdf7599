"""Declare the backup of Spark's history."""

from collections.abc import Iterator
from pathlib import PurePosixPath

from cluster_cli.contract.stores import Directory
from cluster_cli.services.spark.network import NAME, SECTION
from cluster_cli.services.spark.properties import event_folder
from cluster_cli.topology.model import Topology


def stores(topology: Topology) -> Iterator[Directory]:
    """Yield the event logs, unless they are in a share, which has its own backups."""
    if not (spark := topology.spark):
        return
    folder, is_shared = event_folder(spark), bool(spark.history.directory)
    mounts = (share.mount.path for share in topology.shares.values() if share.mount)
    if not any(PurePosixPath(folder).is_relative_to(path) for path in mounts):
        yield Directory(
            name=NAME,
            kind="history",
            place=SECTION,
            backup=spark.backup,
            nodes=spark.history_nodes if is_shared else spark.clients,
            paths=(folder,),
            shared=is_shared,
            mounted=False,
        )
