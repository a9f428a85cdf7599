"""Give commands access to a cluster's topology, paths and inventory on the control machine."""

from __future__ import annotations

import hashlib
import shlex
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.paths import ClusterPaths
from cluster_cli.render.designs import merged_file, texts_digest
from cluster_cli.render.load import find_topology, load
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import did_you_mean

if TYPE_CHECKING:
    from cluster_cli.contract.host import Host
    from cluster_cli.render.inventory import Inventory
    from cluster_cli.render.stages import Stage

PUBLIC_KEY_SUFFIX = ".pub"


@dataclass(frozen=True)
class Workspace:
    """A cluster's topology, paths and inventory. Every command starts by opening a workspace."""

    topology: Topology
    paths: ClusterPaths

    @classmethod
    def open(cls, cluster: str | Path) -> Workspace:
        """Read the topology from a directory or file. Raises ClusterError (exit 2) if the topology is invalid."""
        path = find_topology(cluster).absolute()
        topology = load(path)
        return cls(topology, ClusterPaths(path, topology.name))

    def render(self) -> Inventory:
        """Return the inventory. In a lab, the operator's SSH key (if any) is authorised for the admin user."""
        from cluster_cli.contract.connection import Access
        from cluster_cli.render.hosts import render

        public_key_file = Path(f"{self.paths.operator_key}{PUBLIC_KEY_SUFFIX}")
        keys = (
            tuple(public_key_file.read_text().splitlines())
            if self.topology.traits.sets_up_ssh and public_key_file.exists()
            else ()
        )
        return render(self.topology, Access.from_paths(self.paths, keys))

    @cached_property
    def inventory(self) -> Inventory:
        """Return the inventory, which is rendered on first use."""
        return self.render()

    @cached_property
    def stages(self) -> tuple[Stage, ...]:
        """Return all stages, including those that run the user's playbooks."""
        from cluster_cli.render.playbooks import all_stages

        return all_stages(self.topology, self.paths.topology)

    @property
    def sha256(self) -> str:
        """Return the hash of the topology file, with its designs. It identifies the version that a run used."""
        if self.topology.extends:
            return texts_digest([self.paths.topology, *merged_file(self.paths.topology).designs])
        return hashlib.sha256(self.paths.topology.read_bytes()).hexdigest()

    def group(self, name: str) -> tuple[Host, ...]:
        """Return the nodes with a role, or all nodes for `all`. Raises ClusterError (exit 2) if there are none."""
        hosts = self.inventory.group(name)
        if not hosts:
            groups = ["all", *self.inventory.groups()]
            raise ClusterError(f'no node has the role "{name}"', hint=did_you_mean(name, groups), code=Exit.USAGE)
        return hosts

    def host(self, name: str) -> Host:
        """Return the node with this name. If there is none, raise ClusterError (exit 2) with a suggestion."""
        try:
            return self.inventory.host(name)
        except KeyError:
            names = [host.name for host in self.inventory.hosts]
            raise ClusterError(
                f'there is no node "{name}" in {self.paths.topology}',
                hint=did_you_mean(name, names),
                code=Exit.USAGE,
            ) from None


def short_path(workspace: Workspace) -> str:
    """Return the cluster's path relative to the current directory, shell-quoted for use in a message."""
    folder = workspace.paths.topology.parent
    current = Path.cwd()
    path = folder.relative_to(current) if folder.is_relative_to(current) else folder
    shown_path = path if workspace.paths.topology.name == "topology.yml" else path / workspace.paths.topology.name
    return shlex.quote(str(shown_path))


def command_line(workspace: Workspace, args: str) -> str:
    """Return the command line `cluster ARGS` for a message. Add -C if it is needed to select this cluster."""
    path = short_path(workspace)
    return f"cluster {args}" + ("" if path == "." else f" -C {path}")
