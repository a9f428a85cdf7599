"""Install OpenSearch from an archive. Usage: opensearch-software STEP.

look HOME VERSION              report whether OpenSearch must be installed
install HOME VERSION ARCHIVE   unpack the archive into HOME, and delete it
"""

import shutil
from pathlib import Path
from typing import Any

from cluster_node.base.archives import unpack
from cluster_node.base.errors import RefusedError
from cluster_node.base.steps import run_step


def look(home: str, version: str) -> dict[str, Any]:
    """Return what an installation would do. HOME has the archive's checksum in its name, and is complete."""
    return {"actions": [] if Path(home).is_dir() else [f"install OpenSearch {version}"], "diff": ""}


def install(home: str, version: str, archive: str) -> None:
    """Install OpenSearch without its plugins and its Java. Raises RefusedError for another content."""

    def prepare(root: Path) -> Path:
        if not any((root / f"lib/opensearch-{version}{end}.jar").exists() for end in ("", "-SNAPSHOT")):
            hint = "check `version` and `source` in `logs.search`"
            raise RefusedError(f"the archive does not have OpenSearch {version}; {hint}")
        for name in ("jdk", "plugins"):  # so that all builds behave alike, and Java gets the system's updates
            shutil.rmtree(root / name, ignore_errors=True)
        (root / "plugins").mkdir()
        return root

    unpack(archive, Path(home), prepare)


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, {"look": look, "install": install})
