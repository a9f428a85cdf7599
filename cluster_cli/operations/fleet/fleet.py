"""Open the clusters of a fleet. Only a summary of each stays in memory, so that a fleet can be large."""

import hashlib
import os
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import islice
from pathlib import Path

from platformdirs import user_state_path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.paths import private_directory
from cluster_cli.operations.backups.bundle import referenced_files
from cluster_cli.operations.fleet.fleet_file import FleetFile, fleet_error, read_fleet_file
from cluster_cli.render.designs import content_digest, design_version
from cluster_cli.render.load import TopologyError, find_topology, in_file_order
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.operator_secrets import refuse_missing_secrets
from cluster_cli.topology.files import STATE_FOLDER, resolve_path
from cluster_cli.topology.problems import Problem, did_you_mean


@dataclass(frozen=True)
class Member:
    """A cluster of a fleet.

    Attributes:
        design: The version of its designs; empty if it extends none.
        sha256: The hash of its topology, as the history has it.
        files: The hash of the files to which its topology refers.
        error: Why its topology cannot be used; empty if it can. `name` is then its entry in the fleet file.
    """

    name: str
    path: Path
    nodes: int = 0
    design: str = ""
    sha256: str = ""
    files: str = ""
    error: str = ""

    @property
    def version(self) -> str:
        """What identifies everything that a run of the cluster reads."""
        return f"{self.sha256}-{self.files}"


@dataclass(frozen=True)
class Fleet:
    """A fleet file with its clusters, in their order."""

    path: Path
    settings: FleetFile
    members: Sequence[Member]

    @property
    def state(self) -> Path:
        """The directory for the fleet's progress, logs and page."""
        return state_of(self.path)

    @property
    def waves(self) -> list[list[Member]]:
        """The canary alone, and then the other clusters in groups."""
        canary = next((member for member in self.members if member.name == self.settings.canary), self.members[0])
        rest = (member for member in self.members if member is not canary)
        return [[canary], *iter(lambda: list(islice(rest, self.settings.parallel)), [])]

    def refuse_invalid(self) -> None:
        """Raise ClusterError if a topology is invalid. A rollout must not find that out half-way."""
        if invalid := [member for member in self.members if member.error]:
            raise ClusterError(
                f"{len(invalid)} of {len(self.members)} topologies are invalid; nothing was changed",
                why=invalid[0].error.split("\n")[0],
                hint="see all problems: cluster fleet validate",
                code=Exit.USAGE,
            )

    def refuse_unknown(self, names: Sequence[str]) -> None:
        """Raise ClusterError if the fleet has no cluster of one of these names."""
        known = [member.name for member in self.members]
        for name in (name for name in names if name not in known):
            raise ClusterError(
                f'the fleet has no cluster "{name}"', hint=did_you_mean(name, known), code=Exit.USAGE
            )


def state_of(path: Path) -> Path:
    """Return the state directory of a fleet file."""
    digest = hashlib.sha256(os.fsencode(os.path.realpath(path))).hexdigest()[:12]
    return private_directory(user_state_path("cluster-fleets") / digest)


def open_member(fleet_path: Path, entry: str) -> Member:
    """Validate a cluster, and return its summary."""
    path = resolve_path(fleet_path, entry)
    try:
        workspace = Workspace.open(path := find_topology(path))
        refuse_missing_secrets(workspace)
    except ClusterError as error:
        return Member(entry, path, error="\n".join(error.rows) if isinstance(error, TopologyError) else error.what)
    return summarise(workspace)


def summarise(workspace: Workspace) -> Member:
    """Return the summary of a cluster."""
    topology, path = workspace.topology, workspace.paths.topology
    used = [file for file in referenced_files(topology, path) if STATE_FOLDER not in file.parts]
    design = design_version(path) if topology.extends else ""
    return Member(topology.name, path, len(topology.nodes), design, workspace.sha256, content_digest(used))


def conflicts(settings: FleetFile, members: Sequence[Member]) -> Iterator[Problem]:
    """Report clusters that would share secrets or state, and an unknown canary."""
    by_name: dict[str, int] = {}
    by_folder: dict[str, int] = {}
    for index, member in enumerate(members):
        if (
            other := by_folder.setdefault(os.path.realpath(member.path.parent), index)
        ) != index and not member.error:
            message = f"it is in the directory of {settings.clusters[other]}, so both would have the same secrets"
            yield Problem(("clusters", index), message, "list each cluster once, and give it its own directory")
        elif (other := by_name.setdefault(member.name, index)) != index:
            message = f"{settings.clusters[other]} has the name {member.name}, too"
            yield Problem(("clusters", index), message, "give each cluster its own `name`")
    if settings.canary and settings.canary not in by_name and not any(member.error for member in members):
        yield Problem(
            ("canary",), f"no cluster has the name {settings.canary}", did_you_mean(settings.canary, by_name)
        )


def open_fleet(path: Path) -> Fleet:
    """Return a fleet. Raises ClusterError if the fleet file is invalid; an invalid topology is in its member."""
    settings, tree = read_fleet_file(path)
    members = [open_member(path, entry) for entry in settings.clusters]
    if problems := list(conflicts(settings, members)):
        raise fleet_error(path, in_file_order(tree, problems, ()))
    return Fleet(path, settings, members)
