"""Periodically write metrics to a file that node_exporter reads."""

import time
from collections.abc import Callable

from cluster_node.base.files import write_atomically


def report(path: str, seconds: int, text: Callable[[], str]) -> None:
    """Write the result of `text` (metrics in Prometheus's text format) to a file at an interval of `seconds`."""
    while True:
        write_atomically(path, text(), durable=False)
        time.sleep(seconds)
