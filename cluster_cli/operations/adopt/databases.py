"""Describe existing databases. They keep running unchanged: the topology only opens their ports."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from cluster_cli.operations.adopt.machines import Machine
from cluster_cli.operations.adopt.source import Left, SourceLine

# Galera listens on these ports only while a node joins (Galera's documentation, "Firewall settings").
JOINING = (4444, 4568)
UNCHANGED = """\
# {subject} in use {verb} as before. `cluster up` changes neither servers nor data:
{rows}
# To hand a database over, see docs/how-to/adopt.md.
"""
NOT_MANAGED = "it goes on unchanged, without failover and backups by `cluster`; see docs/how-to/adopt.md"


def described(machines: Sequence[Machine], nodes: Mapping[str, str]) -> str:
    """Return a YAML comment that describes the databases, or "" if there are none.

    `nodes` has the node name for each IP address.
    """
    rows = [f"#   {row}" for row in descriptions(machines, nodes)]
    if not rows:
        return ""
    subject, verb = ("The database", "goes on") if len(rows) == 1 else ("The databases", "go on")
    entries = "".join(f"#   {entry}\n" for entry in topology_entries(machines, nodes))
    text = UNCHANGED.format(subject=subject, verb=verb, rows="\n".join(rows))
    return text + (f"# databases:\n{entries}" if entries else "")


def not_managed(machines: Sequence[Machine]) -> Iterator[Left]:
    """Yield a row for each database server, so that the output says that it is not taken over."""
    for machine in machines:
        if machine.replication["version"]:
            yield Left(SourceLine(machine.name, "/etc/mysql", 0), server(machine), NOT_MANAGED)


def topology_entries(machines: Sequence[Machine], nodes: Mapping[str, str]) -> Iterator[str]:
    """Yield the entry of `databases` for each group, and for each primary with replicas (primary first)."""
    running = [each for each in machines if each.replication["version"]]
    groups: dict[str, list[Machine]] = {}
    for machine in running:
        if cluster := machine.replication["cluster"]:
            groups.setdefault(cluster, []).append(machine)
        elif not machine.replication["sources"]:
            groups[machine.name] = [machine, *(each for each in running if sources(each, nodes) == [machine.name])]
    for first, *others in (members for members in groups.values() if len(members) > 1):
        engine, group = ("mariadb", "galera") if "MariaDB" in server(first) else ("mysql", "group_replication")
        mode = group if first.replication["cluster"] else "replication"
        names = ", ".join(each.name for each in (first, *others))
        yield f"{first.name}: {{engine: {engine}, mode: {mode}, nodes: [{names}]}}"


def sources(machine: Machine, nodes: Mapping[str, str]) -> list[str]:
    """Return the servers from which a machine replicates, by their node names where these are known."""
    return [nodes.get(host, host) for host in machine.replication["sources"]]


def descriptions(machines: Sequence[Machine], nodes: Mapping[str, str]) -> Iterator[str]:
    """Yield a sentence for each database."""
    running = {each.name: each for each in machines if each.replication["version"]}
    clusters: dict[str, list[str]] = {}
    for name, machine in running.items():
        if cluster := machine.replication["cluster"]:
            clusters.setdefault(cluster, []).append(name)
    for members in clusters.values():
        kind = "Galera" if "MariaDB" in running[members[0]].replication["version"] else "group replication"
        yield f"{', '.join(members)}: {server(running[members[0]])} with {kind}{schemas(running[members[0]])}"
    in_clusters = {name for members in clusters.values() for name in members}
    for name, machine in running.items():
        if name in in_clusters:
            continue
        primaries = sources(machine, nodes)
        role = f"replica of {', '.join(primaries)}" if primaries else "takes writes"
        yield f"{name}: {server(machine)}, {role}{schemas(machine)}"


def server(machine: Machine) -> str:
    """Return the name and the version of a database server."""
    version = str(machine.replication["version"])
    return f"{'MariaDB' if 'MariaDB' in version else 'MySQL'} {version.partition('-')[0]}"


def schemas(machine: Machine) -> str:
    """Return the schemas of a server as the end of a sentence."""
    names = ", ".join(machine.databases.get("schemas") or ())
    return f"; schemas: {names}" if names else ""


def joining_ports(machines: Sequence[Machine], subnet: str) -> list[dict[str, Any]]:
    """Return firewall entries that open the ports for Galera's state transfers to the subnet of the nodes."""
    members = [
        each.name for each in machines if each.replication["cluster"] and "MariaDB" in each.replication["version"]
    ]
    return [{"port": port, "sources": [subnet], "nodes": members} for port in JOINING] if members else []
