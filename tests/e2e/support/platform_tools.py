"""Fetch, build and cache what the tests of the providers run against: OpenTofu, the vSphere simulator and libvirt.

Nothing is installed on the machine. Debian's packages are unpacked into the cache.
"""

import os
import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import pytest
from filelock import FileLock

from cluster_cli.base.paths import cache_dir

OPENTOFU_VERSION = "1.11.5"
SIMULATOR_SOURCE = Path(__file__).with_name("vcsim.go")


def cached(name: str, fill: Callable[[Path], None]) -> Path:
    """Return a folder in the cache. Fill it first, unless an earlier call has done that to the end."""
    folder = cache_dir() / "test-tools" / name
    folder.parent.mkdir(exist_ok=True)
    with FileLock(f"{folder}.lock"):
        if not (folder / "complete").exists():
            shutil.rmtree(folder, ignore_errors=True)
            fill(folder)
            (folder / "complete").touch()
    return folder


def need(program: str, purpose: str) -> None:
    if not shutil.which(program):
        pytest.skip(f"{program} is needed to {purpose}")


def unpack(folder: Path, *packages: str) -> None:
    """Unpack Debian packages, and those of their dependencies that this machine lacks."""
    need("apt-get", f"fetch {packages[0]}")
    simulation = ["apt-get", "install", "--simulate", "--no-install-recommends", *packages]
    lines = subprocess.run(simulation, check=True, capture_output=True, text=True).stdout.splitlines()
    names = {*packages, *(line.split()[1] for line in lines if line.startswith("Inst "))}
    folder.mkdir(exist_ok=True)
    subprocess.run(["apt-get", "-qq", "download", *names], cwd=folder, check=True, capture_output=True)
    for package in folder.glob("*.deb"):
        subprocess.run(["dpkg", "-x", package, folder], check=True)
        package.unlink()


def opentofu() -> Path:
    """Return the program `tofu`: the installed one, or else that of conda-forge."""
    if installed := shutil.which("tofu"):
        return Path(installed)

    def install(folder: Path) -> None:
        need("micromamba", "fetch OpenTofu, if `tofu` is not in PATH")
        package = f"opentofu={OPENTOFU_VERSION}"
        subprocess.run(["micromamba", "create", "-qy", "-p", folder, "-c", "conda-forge", package], check=True)

    return cached(f"opentofu-{OPENTOFU_VERSION}", install) / "bin/tofu"


def vsphere_simulator() -> Path:
    """Return the simulator of govmomi, built from Debian's source package. The first build takes minutes."""

    def build(folder: Path) -> None:
        need("go", "build the vSphere simulator")
        unpack(folder, "golang-github-vmware-govmomi-dev", "golang-github-google-uuid-dev")
        settings = {"GO111MODULE": "off", "GOPROXY": "off", "GOTOOLCHAIN": "local", "CGO_ENABLED": "0"}
        environment = {**os.environ, **settings, "GOFLAGS": "", "GOPATH": str(folder / "usr/share/gocode")}
        unoptimised = "-gcflags=github.com/...=-N -l"  # compiles several times faster
        command = ["go", "build", unoptimised, "-o", folder / "vcsim", SIMULATOR_SOURCE]
        subprocess.run(command, env=environment, check=True)

    return cached("vcsim", build) / "vcsim"


def debian_program(package: str) -> Path:
    """Return the folder into which a Debian package is unpacked."""
    return cached(package, lambda folder: unpack(folder, package))


def libvirt_python() -> Path:
    """Return a folder with the module `libvirt`, built for this Python, and with Debian's libraries."""

    def build(folder: Path) -> None:
        for program in ("cc", "pkg-config"):
            need(program, "build libvirt-python")
        unpack(folder, "libvirt-dev", "libvirt0")
        [descriptions] = folder.glob("usr/lib/*-linux-gnu/pkgconfig")
        for file in descriptions.glob("libvirt*.pc"):
            file.write_text(file.read_text().replace("=/usr", f"={folder}/usr"))
        command = [sys.executable, "-m", "pip", "install", "-q", "--no-cache-dir", "-t", folder, "libvirt-python"]
        subprocess.run(command, env=os.environ | {"PKG_CONFIG_PATH": str(descriptions)}, check=True)

    return cached(f"libvirt-python-{sys.implementation.cache_tag}", build)
