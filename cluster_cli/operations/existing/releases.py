"""Check whether the operating system of the nodes is supported."""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology

SERVER, GALERA = "mariadb-server", "mariadb-server-galera"
TESTED = "Debian 12 and 13"
NUMBERS = "12", "13"
BY_GTID = (10, 8)  # the first version in which mariadb-binlog can start at a GTID (release notes)
SEPARATE = (12, 3)  # the first version with a separate package for Galera


def packages(topology: Topology, node: str) -> tuple[str, ...]:
    """Return the packages whose versions matter on a node."""
    return (SERVER,) if node in {*readers(topology), *members(topology, "galera")} else ()


@cached_per_topology
def members(topology: Topology, mode: str) -> set[str]:
    """Return the nodes and spares of MariaDB databases of a mode."""
    databases = (each for each in topology.databases.values() if (each.engine, each.mode) == ("mariadb", mode))
    return {node for database in databases for node in (*database.nodes, *database.spares)}


@cached_per_topology
def readers(topology: Topology) -> set[str]:
    """Return the nodes that read MariaDB binary logs: replicas, standbys and backup nodes."""
    databases = [database for database in topology.databases.values() if database.engine == "mariadb"]
    backed_up = [database for database in databases if topology.backup and database.backup.enabled]
    backup_nodes = {
        node
        for database in backed_up
        if topology.backup
        for node in database.backup.nodes or topology.backup.nodes
    }
    return (
        members(topology, "replication")
        | backup_nodes
        | {node for database in databases for node in database.standby}
    )


def check_releases(topology: Topology, answers: Mapping[str, Mapping[str, Any]]) -> list[tuple[str, str]]:
    """Return (node, warning) for each node whose operating system release is not tested.

    `answers` has the output of on_node/releases.py by node. Raises ClusterError for an unsupported release.
    """
    systems = {node: answer["system"] for node, answer in answers.items()}
    refuse_others(systems)
    versions = {node: numbers(answer["versions"].get(SERVER, "")) for node, answer in answers.items()}
    refuse_old(sorted(node for node in readers(topology) if () < versions.get(node, ()) < BY_GTID))
    if GALERA not in topology.system.packages:
        refuse_separate_galera(
            sorted(node for node in members(topology, "galera") if versions.get(node, ()) >= SEPARATE)
        )
    return [] if topology.is_lab else list(untested(systems))


def numbers(version: str) -> tuple[int, ...]:
    """Return the first two numbers of a package version, without epoch; () for none."""
    match = re.match(r"(?:\d+:)?(\d+)\.(\d+)", version)
    return (int(match[1]), int(match[2])) if match else ()


def refuse_others(systems: Mapping[str, Mapping[str, str]]) -> None:
    """Raise ClusterError for systems that are not based on Debian."""
    for node, system in systems.items():
        if "debian" not in (system.get("ID", ""), *system.get("ID_LIKE", "").split()):
            raise ClusterError(
                f"{node} runs {title(system)}",
                where=node,
                why="cluster uses Debian's packages and paths",
                hint=f"nothing was changed. Install {TESTED.replace(' and ', ' or ')} on it",
            )


def refuse_old(nodes: Sequence[str]) -> None:
    """Raise ClusterError for MariaDB versions that cannot read binary logs from a GTID."""
    if nodes:
        raise ClusterError(
            "MariaDB is too old for replication and backups",
            where=", ".join(nodes),
            why="replicas and restores read binary logs starting at a GTID, which needs version 10.8 or later",
            hint="nothing was changed. Use Debian 12 or later, or name a repository with a newer MariaDB: "
            "system.repositories",
        )


def refuse_separate_galera(nodes: Sequence[str]) -> None:
    """Raise ClusterError if `nodes` is not empty. Their MariaDB version needs a separate package for Galera."""
    if nodes:
        raise ClusterError(
            "the MariaDB package does not contain Galera",
            where=", ".join(nodes),
            why=f"from version 12.3, it is in the package {GALERA}, which is not tested",
            hint=f"nothing was changed. Use MariaDB 10.11 or 11.8, or add {GALERA} to system.packages",
        )


def untested(systems: Mapping[str, Mapping[str, str]]) -> Iterator[tuple[str, str]]:
    """Yield (node, warning) for releases on which the cluster is not tested."""
    for node, system in systems.items():
        if system.get("ID") == "debian" and system.get("VERSION_ID", "") in NUMBERS:
            continue
        text = f"runs {title(system)}, which is not tested; {TESTED} are"
        if system.get("ID") == "ubuntu":
            text += ". Its AppArmor profile of rsyslogd may keep logs from being sent"
        yield node, text


def title(system: Mapping[str, str]) -> str:
    """Return the name of an operating system."""
    return system.get("PRETTY_NAME") or system.get("ID") or "an unknown system"
