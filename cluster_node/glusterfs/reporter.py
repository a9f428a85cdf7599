"""Write metrics about this node's bricks to a file that node_exporter reads.

Usage: share-copies FILE
"""

import sys
from collections.abc import Iterator

from cluster_node.base.metrics import Sample, write_samples
from cluster_node.glusterfs.copies import brick_states
from cluster_node.glusterfs.settings import read_settings


def main() -> None:
    """Write the metrics once."""
    write_samples(sys.argv[1], "cluster_share", samples())


def samples() -> Iterator[Sample]:
    """Yield the state of each share's brick."""
    for share, row in brick_states(read_settings()).items():
        yield "copy_up", {"share": share}, row["up"]
        yield "unhealed_files", {"share": share}, row["unhealed"]
