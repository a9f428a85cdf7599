"""Write metrics about this node's bricks to a file that node_exporter reads.

Usage: share-copies SECONDS FILE
"""

import sys
from collections.abc import Mapping
from typing import Any

from cluster_node.base.reporter import report_periodically
from cluster_node.glusterfs.copies import brick_states
from cluster_node.glusterfs.settings import read_settings


def main() -> None:
    """Write the metrics periodically."""
    seconds, path = int(sys.argv[1]), sys.argv[2]
    report_periodically(path, seconds, lambda: format_metrics(brick_states(read_settings())))


def format_metrics(states: Mapping[str, Mapping[str, Any]]) -> str:
    """Return the metrics in the Prometheus text format. `states` has the state of each share's brick."""
    return "".join(
        f'cluster_share_copy_up{{share="{share}"}} {int(row["up"])}\n'
        f'cluster_share_unhealed_files{{share="{share}"}} {row["unhealed"]}\n'
        for share, row in states.items()
    )
