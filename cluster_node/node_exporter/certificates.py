"""Metrics of the validity of certificates."""

import os
import sys
from collections.abc import Iterator, Sequence

from cluster_node.base.commands import output
from cluster_node.base.files import write_atomically
from cluster_node.node_exporter.metrics import Row, is_current, text

INTERVAL = 300  # seconds between refreshes; a changed certificate is read immediately
SECONDS = 5  # time limit for reading the certificates
# This script runs in a separate process, and only when needed: importing `cryptography` takes as long as all other
# checks together.
READ = """
import os, sys
from cryptography import x509
for path in sys.argv[1:]:
    with open(path, "rb") as file:
        found = x509.load_pem_x509_certificate(file.read())
    times = (found.not_valid_before, found.not_valid_after)
    seconds = (each.replace(tzinfo=__import__("datetime").timezone.utc).timestamp() for each in times)
    print(os.path.basename(os.path.dirname(path)), *(f"{each:.0f}" for each in seconds))
"""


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
    for line in output(sys.executable, "-I", "-c", READ, *paths, seconds=SECONDS).splitlines():
        name, begins, ends = line.split()
        yield "certificate_not_before_seconds", {"certificate": name}, begins
        yield "certificate_not_after_seconds", {"certificate": name}, ends
