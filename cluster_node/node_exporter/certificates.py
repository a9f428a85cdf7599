"""Collect metrics of the certificates' validity periods."""

import os
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from cluster_node.base.metrics import Sample, write_samples
from cluster_node.base.validity import validity_periods
from cluster_node.node_exporter.metrics import HELP, is_current

INTERVAL = 300  # time between refreshes; a changed certificate is read immediately
TIMEOUT = 5  # time limit for reading the certificates


def update(folder: str, path: str, in_use: Sequence[str] = ()) -> None:
    """Write the metrics if a certificate was changed, added or removed, or if the metrics are old.

    Only the certificates named in `in_use` are reported, because unused certificates stay in the folder and are
    never renewed. If `in_use` is empty, all certificates are reported.
    """
    names = sorted(os.listdir(folder)) if os.path.isdir(folder) else []
    names = [name for name in names if not in_use or name in in_use]
    paths = [candidate for name in names if os.path.isfile(candidate := os.path.join(folder, name, "cert.pem"))]
    changed_at = max(
        (os.stat(candidate).st_ctime for candidate in (*paths, folder) if os.path.exists(candidate)), default=0
    )
    if is_current(path, INTERVAL, changed_at):
        return
    metrics = list(rows(paths)) if paths else []
    if metrics or not paths:  # if reading timed out, keep the old metrics
        write_samples(path, "cluster", metrics, HELP)


def rows(paths: Sequence[str]) -> Iterator[Sample]:
    """Yield the start and the end of each certificate's validity period, and the end of its last successor's."""
    for path, (not_before, not_after) in validity_periods(paths, TIMEOUT).items():
        name = os.path.basename(os.path.dirname(path))
        yield "certificate_not_before_seconds", {"certificate": name}, not_before
        yield "certificate_not_after_seconds", {"certificate": name}, not_after
        with suppress(OSError, ValueError):
            until = int(Path(f"{os.path.dirname(path)}.until").read_text("ascii"))
            yield "certificate_successors_end_seconds", {"certificate": name}, until
