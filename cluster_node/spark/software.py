"""Install Spark from an archive. Usage: spark-software STEP.

look HOME VERSION              report whether Spark must be installed, and whether the worker is enabled
install HOME VERSION ARCHIVE   unpack the archive into HOME, and delete it
"""

from pathlib import Path
from typing import Any

from cluster_node.base.archives import unpack
from cluster_node.base.commands import systemctl
from cluster_node.base.errors import RefusedError
from cluster_node.base.steps import run_step

WORKER = "cluster-spark-worker"


def look(home: str, version: str) -> dict[str, Any]:
    """Return what an installation would do. HOME has the archive's checksum in its name, and is complete."""
    has_worker = any(systemctl(question, WORKER).returncode == 0 for question in ("is-enabled", "is-active"))
    actions = [] if Path(home).is_dir() else [f"install Spark {version}"]
    return {"actions": actions, "diff": "", "has_worker": has_worker}


def install(home: str, version: str, archive: str) -> None:
    """Create HOME completely or not at all. Raises RefusedError if the archive has another content."""

    def prepare(work: Path) -> Path:
        root = as_distribution(work)
        if not any(root.glob(f"jars/spark-core_*-{version}.jar")):
            raise RefusedError(
                f"the archive does not have Spark {version}; check `spark.version` and `spark.source`"
            )
        return root

    unpack(archive, Path(home), prepare)


def as_distribution(folder: Path) -> Path:
    """Return a directory that is laid out as Apache's archive. That of `pyspark` has the same parts elsewhere."""
    if not (root := folder / "deps").is_dir():
        return folder
    (root / "python").mkdir()
    for name in ("pyspark", "lib"):
        (folder / name).rename(root / "python" / name)
    (root / "RELEASE").touch()  # tells the scripts that this is no checkout of the sources
    return root


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, {"look": look, "install": install})
