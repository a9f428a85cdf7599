"""One record for each operating system that nodes can run.

To add a distribution, derive its record from a related one with `dataclasses.replace`, and list it in `PLATFORMS`.
Ansible's lookups import this package, so it must not import pydantic.
"""

from cluster_cli.platforms.debian import CONTROLLER_PACKAGE, DEBIAN_12, DEBIAN_13, DEBIAN_UNSTABLE
from cluster_cli.platforms.el import EL_9, EL_10
from cluster_cli.platforms.record import Platform
from cluster_cli.platforms.ubuntu import UBUNTU_24, UBUNTU_26

__all__ = [
    "CONTROLLER_PACKAGE",
    "DEFAULT_PLATFORM",
    "PLATFORMS",
    "PYTHON_FOLDER",
    "PYTHON_PATH",
    "RELEASE_VARIABLE",
    "Platform",
    "install_hint",
]

# By the value of `release` in the topology. The releases of a distribution are listed from old to new.
PLATFORMS: dict[str, Platform] = {
    row.release: row for row in (DEBIAN_12, DEBIAN_13, DEBIAN_UNSTABLE, UBUNTU_24, UBUNTU_26, EL_9, EL_10)
}
# Labs run this system by default. Its names are also used on machines whose system the topology does not name.
DEFAULT_PLATFORM = DEBIAN_12
RELEASE_VARIABLE = "cluster_release"  # the Ansible variable that selects another record than the default
# On a system with an additional Python, this directory has a link `python3` to it. Until the link exists, the
# search path finds the system's Python.
PYTHON_FOLDER = "/usr/local/lib/cluster-python"
PYTHON_PATH = f"PATH={PYTHON_FOLDER}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin"


def install_hint(*packages: str) -> str:
    """Return the command that a message suggests for installing packages by hand."""
    return " ".join([DEFAULT_PLATFORM.install_command, *packages])
