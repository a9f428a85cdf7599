"""Describe existing databases. They keep running unchanged: the topology only opens their ports."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from cluster_cli.operations.adopt.machines import Machine
from cluster_cli.operations.adopt.source import ReviewNote, SourceLine

# Galera listens on these ports only while a node is joining (Galera's documentation, "Firewall settings").
STATE_TRANSFER_PORTS = (4444, 4568)
COMMENT_TEMPLATE = """\
# {subject} {verb} running as before. `cluster up` changes neither servers nor data:
{rows}
# To let `cluster` manage a database, see docs/how-to/adopt.md.
"""
NOT_MANAGED = "it keeps running unchanged; `cluster` adds no failover or backups; see docs/how-to/adopt.md"


def databases_comment(machines: Sequence[Machine], nodes: Mapping[str, str]) -> str:
    """Return a YAML comment that describes the databases, or "" if there are none.

    `nodes` has the node name for each IP address.
    """
    rows = [f"#   {row}" for row in describe_databases(machines, nodes)]
    if not rows:
        return ""
    subject, verb = ("This database", "keeps") if len(rows) == 1 else ("These databases", "keep")
    entries = "".join(f"#   {entry}\n" for entry in topology_entries(machines, nodes))
    text = COMMENT_TEMPLATE.format(subject=subject, verb=verb, rows="\n".join(rows))
    return text + (f"# databases:\n{entries}" if entries else "")


def unmanaged_notes(machines: Sequence[Machine]) -> Iterator[ReviewNote]:
    """Yield a note for each database server, telling the user that `cluster` does not take the server over."""
    for machine in machines:
        if machine.replication["version"]:
            yield ReviewNote(SourceLine(machine.name, "/etc/mysql", 0), server_version(machine), NOT_MANAGED)


def topology_entries(machines: Sequence[Machine], nodes: Mapping[str, str]) -> Iterator[str]:
    """Yield a `databases` entry for each Galera cluster, each MySQL group, and each primary that has replicas.

    In the entry for a primary with replicas, the primary is listed first.
    """
    running = [member for member in machines if member.replication["version"]]
    groups: dict[str, list[Machine]] = {}
    for machine in running:
        if cluster := machine.replication["cluster"]:
            groups.setdefault(cluster, []).append(machine)
        elif not machine.replication["sources"]:
            groups[machine.name] = [
                machine,
                *(member for member in running if replication_sources(member, nodes) == [machine.name]),
            ]
    for first, *others in (members for members in groups.values() if len(members) > 1):
        engine, group_mode = (
            ("mariadb", "galera") if "MariaDB" in server_version(first) else ("mysql", "group_replication")
        )
        mode = group_mode if first.replication["cluster"] else "replication"
        names = ", ".join(member.name for member in (first, *others))
        yield f"{first.name}: {{engine: {engine}, mode: {mode}, nodes: [{names}]}}"


def replication_sources(machine: Machine, nodes: Mapping[str, str]) -> list[str]:
    """Return the servers from which a machine replicates, by their node names where these are known."""
    return [nodes.get(host, host) for host in machine.replication["sources"]]


def describe_databases(machines: Sequence[Machine], nodes: Mapping[str, str]) -> Iterator[str]:
    """Yield a sentence for each database."""
    running = {candidate.name: candidate for candidate in machines if candidate.replication["version"]}
    clusters: dict[str, list[str]] = {}
    for name, machine in running.items():
        if cluster := machine.replication["cluster"]:
            clusters.setdefault(cluster, []).append(name)
    for members in clusters.values():
        first = running[members[0]]
        kind = "Galera" if "MariaDB" in first.replication["version"] else "group replication"
        yield f"{', '.join(members)}: {server_version(first)} with {kind}{schemas_suffix(first)}"
    in_clusters = {name for members in clusters.values() for name in members}
    for name, machine in running.items():
        if name in in_clusters:
            continue
        primaries = replication_sources(machine, nodes)
        role = f"replica of {', '.join(primaries)}" if primaries else "accepts writes"
        yield f"{name}: {server_version(machine)}, {role}{schemas_suffix(machine)}"


def server_version(machine: Machine) -> str:
    """Return the name and the version of a database server."""
    version = str(machine.replication["version"])
    return f"{'MariaDB' if 'MariaDB' in version else 'MySQL'} {version.partition('-')[0]}"


def schemas_suffix(machine: Machine) -> str:
    """Return the suffix that lists a server's schemas in its description, or "" if it has none."""
    names = ", ".join(machine.databases.get("schemas") or ())
    return f"; schemas: {names}" if names else ""


def state_transfer_rules(machines: Sequence[Machine], subnet: str) -> list[dict[str, Any]]:
    """Return firewall entries that allow the nodes' subnet to reach Galera's state transfer ports."""
    members = [
        machine.name
        for machine in machines
        if machine.replication["cluster"] and "MariaDB" in machine.replication["version"]
    ]
    return (
        [{"port": port, "sources": [subnet], "nodes": members} for port in STATE_TRANSFER_PORTS] if members else []
    )
