"""Metrics of the validity of certificates."""

import os
from collections.abc import Iterator, Sequence

from cluster_node.base.files import write_atomically
from cluster_node.base.validity import validity
from cluster_node.node_exporter.metrics import Row, is_current, text

INTERVAL = 300  # seconds between refreshes; a changed certificate is read immediately
SECONDS = 5  # time limit for reading the certificates


def update(folder: str, path: str, wanted: Sequence[str] = ()) -> None:
    """Write the metrics if a certificate was changed, added or removed, or if the metrics are old.

    `wanted` names the certificates in use; if it is empty, all are reported. Unused certificates stay in the
    folder and are never renewed, so they are left out.
    """
    names = sorted(os.listdir(folder)) if os.path.isdir(folder) else []
    names = [name for name in names if not wanted or name in wanted]
    paths = [each for name in names if os.path.isfile(each := os.path.join(folder, name, "cert.pem"))]
    changed = max((os.stat(each).st_ctime for each in (*paths, folder) if os.path.exists(each)), default=0)
    if is_current(path, INTERVAL, changed):
        return
    metrics = list(rows(paths)) if paths else []
    if metrics or not paths:  # otherwise reading timed out, and the old metrics are kept
        write_atomically(path, text(metrics), durable=False)


def rows(paths: Sequence[str]) -> Iterator[Row]:
    """Yield the start and the end of the validity of each certificate."""
    for path, (begins, ends) in validity(paths, SECONDS).items():
        name = os.path.basename(os.path.dirname(path))
        yield "certificate_not_before_seconds", {"certificate": name}, begins
        yield "certificate_not_after_seconds", {"certificate": name}, ends
