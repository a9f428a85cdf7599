"""Check whether the operating system of the nodes is supported."""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.platforms import DEFAULT_PLATFORM, PLATFORMS
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology
from cluster_cli.topology.platforms import declared_platform

SERVER_PACKAGE, GALERA_PACKAGE = "mariadb-server", "mariadb-server-galera"
TESTED = [platform.title for platform in PLATFORMS.values() if platform.is_tested]
# the first version in which mariadb-binlog can start at a GTID (see the release notes)
GTID_START_VERSION = (10, 8)
SEPARATE_GALERA_VERSION = (12, 3)  # the first version with a separate package for Galera


def packages_to_check(topology: Topology, node: str) -> tuple[str, ...]:
    """Return the packages whose versions matter on a node."""
    return (SERVER_PACKAGE,) if node in {*binlog_readers(topology), *mariadb_members(topology, "galera")} else ()


@cached_per_topology
def mariadb_members(topology: Topology, mode: str) -> set[str]:
    """Return the nodes, including spare nodes, of the MariaDB databases that use this mode."""
    databases = (
        config for config in topology.databases.values() if (config.engine, config.mode) == ("mariadb", mode)
    )
    return {node for database in databases for node in (*database.nodes, *database.spares)}


@cached_per_topology
def binlog_readers(topology: Topology) -> set[str]:
    """Return the nodes that read MariaDB's binary logs: replicas, standbys and backup nodes."""
    databases = [database for database in topology.databases.values() if database.engine == "mariadb"]
    backed_up = [database for database in databases if topology.backup and database.backup.enabled]
    backup_nodes = {
        node
        for database in backed_up
        if topology.backup
        for node in database.backup.nodes or topology.backup.nodes
    }
    return (
        mariadb_members(topology, "replication")
        | backup_nodes
        | {node for database in databases for node in database.standby}
    )


def check_releases(topology: Topology, reports: Mapping[str, Mapping[str, Any]]) -> list[tuple[str, str]]:
    """Return (node, warning) for each node whose operating system release is not tested.

    `reports` has each node's output of sent/existing/releases.py. Raises ClusterError for an unsupported release.
    """
    systems = {node: report["system"] for node, report in reports.items()}
    for node, system in systems.items():
        refuse_other_system(topology, node, system)
    versions = {node: major_minor(report["versions"].get(SERVER_PACKAGE, "")) for node, report in reports.items()}
    refuse_old_mariadb(
        sorted(node for node in binlog_readers(topology) if () < versions.get(node, ()) < GTID_START_VERSION)
    )
    if GALERA_PACKAGE not in topology.system.packages:
        refuse_separate_galera(
            sorted(
                node
                for node in mariadb_members(topology, "galera")
                if versions.get(node, ()) >= SEPARATE_GALERA_VERSION
            )
        )
    return [] if topology.traits.disposable else list(untested_warnings(systems))


def major_minor(version: str) -> tuple[int, ...]:
    """Return the major and minor number of a package version, without the epoch, or () if there is no version."""
    match = re.match(r"(?:\d+:)?(\d+)\.(\d+)", version)
    return (int(match[1]), int(match[2])) if match else ()


def refuse_other_system(topology: Topology, node: str, system: Mapping[str, str]) -> None:
    """Raise ClusterError if a node runs another system than the topology says, or an unsupported one."""
    declared = None if topology.traits.builds_images else declared_platform(topology, node)
    if declared and not declared.matches(system):
        field = f"nodes.{node}.release" if topology.nodes[node].release else "system.release"
        actual = next((release for release, platform in PLATFORMS.items() if platform.matches(system)), None)
        remedy = f"set `release: {actual}` for this node" if actual else f"remove `{field}`"
        raise ClusterError(
            f"{node} runs {os_name(system)}, but the topology says {declared.title}",
            where=f"{field}: {declared.release}",
            why="packages, paths and the checks of the topology depend on the system",
            hint=f"nothing was changed. Check the node's address. If it is the right machine, {remedy}, "
            "or repeat an interrupted `cluster upgrade --release`",
        )
    if not declared and DEFAULT_PLATFORM.family not in (system.get("ID"), *system.get("ID_LIKE", "").split()):
        raise ClusterError(
            f"{node} runs {os_name(system)}, which is not supported",
            where=node,
            why="`cluster` uses Debian's packages and paths",
            hint=f"nothing was changed. Install {' or '.join(TESTED)} on the node",
        )


def refuse_old_mariadb(nodes: Sequence[str]) -> None:
    """Raise ClusterError if `nodes` is not empty.

    `nodes` lists the nodes whose MariaDB is too old to read binary logs from a given GTID onwards.
    """
    if nodes:
        raise ClusterError(
            "MariaDB is too old for replication and backups",
            where=", ".join(nodes),
            why="replicas and restores read binary logs starting at a GTID, which needs version 10.8 or later",
            hint="nothing was changed. Use Debian 12 or later, or add a repository with a newer MariaDB to "
            "`system.repositories`",
        )


def refuse_separate_galera(nodes: Sequence[str]) -> None:
    """Raise ClusterError if `nodes` is not empty.

    `nodes` lists the nodes whose MariaDB version needs a separate package for Galera.
    """
    if nodes:
        raise ClusterError(
            "the MariaDB package does not contain Galera",
            where=", ".join(nodes),
            why=f"since MariaDB 12.3, Galera is in the package {GALERA_PACKAGE}, which is not tested",
            hint=f"nothing was changed. Use MariaDB 10.11 or 11.8, or add {GALERA_PACKAGE} to `system.packages`",
        )


def untested_warnings(systems: Mapping[str, Mapping[str, str]]) -> Iterator[tuple[str, str]]:
    """Yield (node, warning) for each node that runs a release on which `cluster` is not tested."""
    for node, system in systems.items():
        if any(platform.is_tested and platform.matches(system) for platform in PLATFORMS.values()):
            continue
        text = f"runs {os_name(system)}, which is not tested. Only {' and '.join(TESTED)} are tested"
        if system.get("ID") == "ubuntu":
            text += ". Ubuntu's AppArmor profile may prevent rsyslogd from sending logs"
        yield node, text


def os_name(system: Mapping[str, str]) -> str:
    """Return the name of an operating system."""
    return system.get("PRETTY_NAME") or system.get("ID") or "an unknown system"
