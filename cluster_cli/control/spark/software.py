"""Fetch Spark's default archive from pip's index."""

import subprocess
import sys
import tempfile
from importlib.util import find_spec
from pathlib import Path

from filelock import FileLock

from cluster_cli.base.downloads import checked
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import cache_dir, private_directory

HINT = "check `spark.source` and `spark.checksum`"


def default_archive(version: str, checksum: str) -> Path:
    """Return the archive of `pyspark`, and fetch it once. pip checks it before it runs any of its code."""
    folder = private_directory(cache_dir() / "spark")
    target = folder / f"pyspark-{version}.tar.gz"
    with FileLock(f"{target}.lock"):
        if not target.exists():
            with tempfile.TemporaryDirectory(dir=folder) as work:
                (wanted := Path(work, "wanted.txt")).write_text(f"pyspark=={version} --hash=sha256:{checksum}\n")
                pip_download(f"--dest={work}", f"--requirement={wanted}")
                Path(work, target.name).rename(target)
    return checked(target, checksum, HINT)


def pip_download(*arguments: str) -> None:
    """Run `pip download`, with the system's pip if this Python has none. Raises ClusterError."""
    pip = [sys.executable if find_spec("pip") else "python3", "-m", "pip", "download", *arguments]
    options = ["--quiet", "--no-deps", "--no-cache-dir", "--disable-pip-version-check", "--no-input"]
    try:
        done = subprocess.run([*pip, *options], capture_output=True, text=True, errors="replace", check=False)
    except OSError as error:
        done = subprocess.CompletedProcess(pip, 1, "", str(error))
    if done.returncode:
        hint = "install pip and let it reach its index, or set `spark.source` and `spark.checksum`"
        raise ClusterError("pip could not fetch Spark", why=done.stderr.strip()[-500:], hint=hint)
