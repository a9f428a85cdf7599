"""Write metrics about this node's bricks to a file that node_exporter reads.

Usage: share-copies FILE
"""

import sys
from collections.abc import Mapping
from typing import Any

from cluster_node.base.files import write_atomically
from cluster_node.glusterfs.copies import brick_states
from cluster_node.glusterfs.settings import read_settings


def main() -> None:
    """Write the metrics once."""
    write_atomically(sys.argv[1], format_metrics(brick_states(read_settings())), durable=False)


def format_metrics(states: Mapping[str, Mapping[str, Any]]) -> str:
    """Return the metrics in the Prometheus text format. `states` has the state of each share's brick."""
    return "".join(
        f'cluster_share_copy_up{{share="{share}"}} {int(row["up"])}\n'
        f'cluster_share_unhealed_files{{share="{share}"}} {row["unhealed"]}\n'
        for share, row in states.items()
    )
