"""Periodically write metrics to a file that node_exporter reads."""

import time
from collections.abc import Callable

from cluster_node.base.files import write_atomically


def report_periodically(path: str, interval: int, render: Callable[[], str]) -> None:
    """Write metrics to a file every `interval` seconds. `render` returns them in Prometheus's text format."""
    while True:
        write_atomically(path, render(), durable=False)
        time.sleep(interval)
