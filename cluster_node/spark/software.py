"""Install Spark from an archive. Usage: spark-software STEP.

look HOME VERSION              report whether Spark must be installed, and whether the worker is enabled
install HOME VERSION ARCHIVE   unpack the archive into HOME, and delete it
"""

import shutil
from pathlib import Path
from typing import Any

from cluster_node.base.commands import run, systemctl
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
    target = Path(home)
    work = target.with_name("unpacking")
    shutil.rmtree(work, ignore_errors=True)  # of an interrupted run
    work.mkdir()
    try:
        run("tar", "--extract", "--no-same-owner", "--strip-components=1", f"--file={archive}", f"-C{work}")
        root = as_distribution(work)
        if not any(root.glob(f"jars/spark-core_*-{version}.jar")):
            raise RefusedError(
                f"the archive does not have Spark {version}; check `spark.version` and `spark.source`"
            )
        run("chmod", "-R", "u=rwX,go=rX", str(root))
        run("sync", "--file-system", str(root))
        remove_old_versions(target.parent)
        root.rename(target)
        target.touch()
    finally:
        shutil.rmtree(work, ignore_errors=True)
        Path(archive).unlink()


def as_distribution(folder: Path) -> Path:
    """Return a directory that is laid out as Apache's archive. That of `pyspark` has the same parts elsewhere."""
    if not (root := folder / "deps").is_dir():
        return folder
    (root / "python").mkdir()
    for name in ("pyspark", "lib"):
        (folder / name).rename(root / "python" / name)
    (root / "RELEASE").touch()  # tells the scripts that this is no checkout of the sources
    return root


def remove_old_versions(parent: Path) -> None:
    """Delete all versions but the last, which servers and jobs may still use."""
    for folder in sorted(parent.glob("[0-9]*"), key=lambda path: path.stat().st_mtime)[:-1]:
        shutil.rmtree(folder)


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, {"look": look, "install": install})
