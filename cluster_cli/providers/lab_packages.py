"""Unpack packages on this machine for a lab's software: pinned ones of conda-forge, and those of Debian."""

import json
import shutil
import tarfile
import tempfile
from collections.abc import Sequence
from pathlib import Path

from filelock import FileLock

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import cache_dir, private_directory
from cluster_cli.contract.software import Pin
from cluster_cli.platforms import PLATFORMS
from cluster_cli.providers.containers import command, image
from cluster_cli.providers.containers.engine import sudo_prefix

FETCH_SECONDS = 3600
MICROMAMBA_HINT = "install micromamba, which fetches the programs of a lab from conda-forge"


def fetch_packages(pins: Sequence[Pin], work: Path) -> Path:
    """Return a directory with the files of these packages. Raises ClusterError if a checksum differs."""
    if not shutil.which("micromamba"):
        raise ClusterError("micromamba is not installed", where="this machine", hint=MICROMAMBA_HINT)
    prefix = work / "conda"
    options = ["--yes", "--quiet", "--no-rc", "--no-deps", "--override-channels", "--channel=conda-forge"]
    wanted = ["=".join(pin[:3]) for pin in pins]
    command.run(["micromamba", "create", *options, f"--prefix={prefix}", *wanted], timeout=FETCH_SECONDS)
    for pin in pins:
        found = json.loads((prefix / "conda-meta" / f"{'-'.join(pin[:3])}.json").read_text())["sha256"]
        if found != pin.sha256:
            why = f"its SHA-256 is {found}, not {pin.sha256}"
            raise ClusterError(f"the package {pin.name} has changed", why=why, hint="check your conda mirror")
    return prefix


def ensure_archive(pin: Pin, folder: str) -> Path:
    """Return a cached archive with one directory of a package, and build it once. Raises ClusterError."""
    name = f"{pin.name}-{pin.version}"
    target = private_directory(cache_dir() / pin.name) / f"{name}-{pin.sha256[:8]}.tar"
    with FileLock(f"{target}.lock"), tempfile.TemporaryDirectory(dir=target.parent) as work:
        if not target.exists():
            with tarfile.open(Path(work, "archive"), "w") as files:
                files.add(fetch_packages([pin], Path(work)) / folder, name)
            Path(work, "archive").rename(target)
    return target


def fetch_debian(suite: str, neutral_name: str, work: Path) -> Path:
    """Return a directory into which these packages of Debian were unpacked."""
    recipe, root = image.make_recipe(suite=suite), work / "debian"
    packages = ",".join(PLATFORMS[suite].package_names(neutral_name))
    options = [f'--aptopt={key} "{value}"' for key, value in recipe.apt_options.items()]
    build = ["mmdebstrap", "--variant=extract", f"--include={packages}", *options, suite, f"{root}.tar"]
    command.run([*(sudo_prefix() or ()), *build, *recipe.sources], timeout=FETCH_SECONDS)
    root.mkdir()
    command.run(["tar", "--extract", f"--file={root}.tar", f"--directory={root}", "./usr"], timeout=FETCH_SECONDS)
    return root
