"""Read when certificates are valid."""

import sys
from collections.abc import Sequence

from cluster_node.base.commands import output

# This script runs in a separate process, because `cryptography` loads slowly and needs much memory.
READ = """
import sys
from datetime import timezone
from cryptography import x509
for path in sys.argv[1:]:
    with open(path, "rb") as file:
        found = x509.load_pem_x509_certificate(file.read())
    times = (found.not_valid_before, found.not_valid_after)
    print(*(round(each.replace(tzinfo=timezone.utc).timestamp()) for each in times), path)
"""


def validity(paths: Sequence[str], seconds: float | None = None) -> dict[str, tuple[int, int]]:
    """Return, by path, the Unix times at which a certificate becomes valid and expires.

    The result is incomplete if a file cannot be read, and empty if reading takes longer than `seconds`.
    """
    lines = output(sys.executable, "-I", "-c", READ, *paths, seconds=seconds).splitlines()
    rows = (line.split(maxsplit=2) for line in lines)
    return {path: (int(begins), int(ends)) for begins, ends, path in rows}
