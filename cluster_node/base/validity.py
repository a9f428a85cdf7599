"""Read the validity periods of certificates."""

import sys
from collections.abc import Sequence

from cluster_node.base.commands import command_output

# This script runs in a separate process, because `cryptography` loads slowly and needs a lot of memory.
READ_SCRIPT = """
import sys
from datetime import timezone
from cryptography import x509
for path in sys.argv[1:]:
    with open(path, "rb") as file:
        found = x509.load_pem_x509_certificate(file.read())
    times = (found.not_valid_before, found.not_valid_after)
    print(*(round(each.replace(tzinfo=timezone.utc).timestamp()) for each in times), path)
"""


def validity_periods(paths: Sequence[str], seconds: float | None = None) -> dict[str, tuple[int, int]]:
    """Return the Unix times at which each certificate becomes valid and expires, keyed by path.

    The result is incomplete if a file cannot be read, and empty if reading takes longer than `seconds`.
    """
    lines = command_output(sys.executable, "-I", "-c", READ_SCRIPT, *paths, seconds=seconds).splitlines()
    rows = (line.split(maxsplit=2) for line in lines)
    return {path: (int(not_before), int(not_after)) for not_before, not_after, path in rows}
