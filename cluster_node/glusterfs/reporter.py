"""Write metrics of this node's copies (bricks) of shares to a file that node_exporter reads.

Usage: share-copies SECONDS FILE
"""

import sys
from collections.abc import Mapping
from typing import Any

from cluster_node.base.reporter import report
from cluster_node.glusterfs.copies import state
from cluster_node.glusterfs.settings import read_settings


def main() -> None:
    """Write the metrics periodically."""
    seconds, path = int(sys.argv[1]), sys.argv[2]
    report(path, seconds, lambda: text(state(read_settings())))


def text(found: Mapping[str, Mapping[str, Any]]) -> str:
    """Return the metrics in the Prometheus text format. `found` has the state of each share's brick."""
    return "".join(
        f'cluster_share_copy_up{{share="{share}"}} {int(row["up"])}\n'
        f'cluster_share_unhealed_files{{share="{share}"}} {row["unhealed"]}\n'
        for share, row in found.items()
    )
