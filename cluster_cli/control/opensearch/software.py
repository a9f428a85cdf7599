"""Build a lab's archive of OpenSearch from conda-forge's package."""

from pathlib import Path

from cluster_cli.providers.lab_packages import ensure_archive
from cluster_cli.services.opensearch.variables import LAB_PINS

HINT = "check `source` and `checksum` in `logs.search`"


def default_archive(version: str, _checksum: str) -> Path:
    """Return the archive, and build it once. The pin has the checksum. Raises ClusterError."""
    return ensure_archive(LAB_PINS[version], "libexec/opensearch")
