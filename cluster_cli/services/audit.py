"""Declare the audit service, which sends records of logins and commands to collector nodes for storage."""

from collections.abc import Iterator
from typing import Any

from cluster_cli.contract.certificate_files import CA_FILE, folder
from cluster_cli.contract.declarations import Certificate, Listener, RestartableUnit
from cluster_cli.contract.features import Cannot, without_drill
from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.contract.members import Members
from cluster_cli.contract.picture import Group, Layer, unit_line
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.platforms.record import Names
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.model import Topology
from cluster_cli.topology.platforms import platform_of
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.sources import all_node_sources

CERTIFICATE = "audit"
CONFIG_OPTIONS = {"rsyslog": (), "cluster-audit": ("-f", "/etc/cluster/audit.conf")}  # of rsyslogd, by unit
AUDIT_PORT = 6514  # syslog over TLS (RFC 5425); RELP has no registered port


def audit_vars(topology: Topology, name: str) -> dict[str, Any]:
    """Return a node's variables for the `audit` role. They are empty if the topology has no `audit` section."""
    if topology.audit is None:
        return {}
    address_of = address_texts(topology, "cluster")
    is_collector = name in topology.audit.collectors
    return {
        "audit_node_name": name,
        "audit_collectors": [
            {"name": node, "address": address_of[node]} for node in topology.audit.collectors if node != name
        ],
        "audit_collects": is_collector,
        "audit_senders": [
            {"name": node, "address": address_of[node]}
            for node in (address_of if is_collector else ())
            if node != name
        ],
        "audit_port": AUDIT_PORT,
        "audit_certificate": folder(CERTIFICATE),
        "audit_authority": CA_FILE,
    }


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for every node if the topology has the section `audit`."""
    if variables := audit_vars(cluster.topology, node):
        yield Role(
            "audit",
            variables,
            ("audit",),
            (platform_of(cluster.topology, node).names.audit_unit,),
            later_packages=("audit/kernel",),
        )


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the port of each collector. The port is open to all nodes of the cluster."""
    for i, name in enumerate(topology.audit.collectors if topology.audit else ()):
        path: FieldPath = ("audit", "collectors", i)
        yield Listener(path, name, AUDIT_PORT, "records of logins", "rsyslogd", all_node_sources(topology))


def members(topology: Topology) -> Iterator[Members]:
    """Yield the collectors as a group.

    All collectors can be down at once, because the other nodes queue their records until a collector is back.
    """
    if topology.audit:
        yield Members("audit", "collectors", topology.audit.collectors, needed=0)


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield the collected records."""
    if topology.audit:
        nodes = Locator("collectors", topology.audit.collectors, "no collector has the earlier records", "overlap")
        yield Holding("audit", "", (nodes,))


def check_command(names: Names) -> tuple[str, ...]:
    """Return the command that checks the configuration of the instance of rsyslog that has the records."""
    return (names.rsyslog_launcher or "rsyslogd", "-N1", *CONFIG_OPTIONS[names.audit_unit])


def restartable_units(topology: Topology, node: str) -> Iterator[RestartableUnit]:
    """Yield the node's instance of rsyslog."""
    if topology.audit:
        names = platform_of(topology, node).names
        yield RestartableUnit(names.audit_unit, check_command(names))


def picture(topology: Topology) -> Iterator[Group]:
    """Yield the collectors."""
    if nodes := topology.audit.collectors if topology.audit else ():
        lines = (unit_line("collectors", "rsyslog", nodes),)
        yield Group(("audit",), "Audit", Layer.SUPPORT, nodes, lines=lines)


AUDIT = Service(
    name="audit",
    title="Collect records of logins and commands",
    roles=("audit",),
    on_node=on_node,
    picture=picture,
    listeners=listeners,
    certificates=lambda topology, _: [Certificate(CERTIFICATE, usage="both")] if topology.audit else [],
    holdings=holdings,
    members=members,
    restartable_units=restartable_units,
    cannot={
        "backup": Cannot("each collector has all audit records", "name two collectors"),
        "drills": without_drill("audit records"),
    },
    shown_in="watchers",
)
