"""Create the nodes that the compared tools set up: a copy of inventories/lab with its own name and subnet."""

import shlex
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

import yaml

from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.providers.containers.recipe import COMMON_PACKAGES, SERVER_PACKAGES
from cluster_cli.render.workspace import Workspace
from tests.bench.content import run_script
from tests.bench.tools import BIN, run_checked
from tests.paths import ROOT

INITIAL_WEIGHT = 1
# The packages that the node image has in addition to a minimal server. PURGE removes them. openssh-client must
# stay installed, because the SSH server needs it.
EXTRA_PACKAGES = sorted({*COMMON_PACKAGES, *SERVER_PACKAGES} - {"openssh-client"})
PURGE = f"""set -e
export DEBIAN_FRONTEND=noninteractive
apt-get purge -yq --autoremove -o APT::AutoRemove::RecommendsImportant=false \\
  -o APT::AutoRemove::SuggestsImportant=false {shlex.join(EXTRA_PACKAGES)}
apt-cache gencaches
"""


def write_topology(folder: Path, weight: int) -> None:
    """Write the topology, with `weight` as the weight of web1."""
    text = (ROOT / "inventories/lab/topology.yml").read_text().replace("10.89.40.", "10.89.43.")
    topology = yaml.safe_load(text) | {"name": "bench"}
    topology["nodes"]["web1"]["weight"] = weight
    (folder / "topology.yml").write_text(yaml.safe_dump(topology, sort_keys=False))


@contextmanager
def new_nodes(folder: Path, *, with_packages: bool) -> Iterator[Sequence[Host]]:
    """Create the nodes, and remove them at the end.

    Args:
        with_packages: If false, the nodes lack the packages of all services, as newly installed machines do.
    """
    write_topology(folder, INITIAL_WEIGHT)
    run_checked(BIN / "cluster", "up", folder, "--yes", "--only", "lab")
    try:
        hosts = Workspace.open(folder).inventory.hosts
        if not with_packages:
            ssh.on_all(hosts, lambda host: run_script(host, PURGE))
        yield hosts
    finally:
        run_checked(BIN / "cluster", "down", folder, "--yes")


def reset_nodes(folder: Path) -> None:
    """Set up the nodes with the initial weight, and undo any changes by other tools."""
    write_topology(folder, INITIAL_WEIGHT)
    run_checked(BIN / "cluster", "up", folder, "--yes", "--no-verify")
