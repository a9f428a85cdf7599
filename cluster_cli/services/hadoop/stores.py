"""Declare the backups of HDFS: its files, and the metadata with which its blocks can be used again."""

from collections.abc import Iterator

from cluster_cli.contract.snapshots import Snapshots
from cluster_cli.contract.stores import DataStore, Objects, Unsaved
from cluster_cli.services.hadoop.network import NAME, SECTION, unit
from cluster_cli.topology.model import Topology
from cluster_node.hadoop.storage import METADATA

CONTENTS = "hdfs"


def stores(topology: Topology) -> Iterator[DataStore | Unsaved]:
    """Yield the metadata, which is the last image and the journal since then, and the contents."""
    if not (hadoop := topology.hadoop):
        return
    saves_contents = "/" not in hadoop.backup_exclude
    yield Snapshots(
        name=NAME,
        kind="metadata",
        place=SECTION,
        backup=hadoop.backup,
        nodes=tuple(dict.fromkeys((*hadoop.journalnodes, *hadoop.namenodes))),
        paths=(str(METADATA),),
        program="hadoop.snapshots",
        units=tuple(map(unit, ("zkfc", "namenode", "journalnode"))),
        restore_warning="all names in HDFS go back to the time of the backup; the blocks of later files are "
        "deleted, and files that were deleted since have no content",
        restore_note="run `cluster status`. If HDFS stays in safe mode, read docs/how-to/hadoop.md",
        # New DataNodes do not have its blocks. While old ones do, the role formats nothing.
        in_rebuild=False,
        kept_on=() if saves_contents else ((*hadoop.journalnodes, *hadoop.namenodes, *hadoop.datanodes),),
    )
    if saves_contents:
        yield Objects(
            name=CONTENTS,
            kind="file system",
            place=SECTION,
            backup=hadoop.backup,
            nodes=hadoop.namenodes,
            kept_on=(hadoop.datanodes,),
            program="hadoop.contents",
            arguments=hadoop.backup_exclude,
            restore_warning="all files in HDFS go back to the time of the backup, also under running jobs",
        )
    else:
        yield Unsaved(CONTENTS, "file system", SECTION, "`hadoop.backup_exclude` has /")
