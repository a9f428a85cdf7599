"""Coordination services: etcd or ZooKeeper on three or five nodes, with accounts for applications."""

from collections.abc import Iterator
from itertools import product

from cluster_cli.base.keys import password
from cluster_cli.contract.declarations import Certificate, Listener, SecretDeclaration, Target
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.coordination.alerts import alerts
from cluster_cli.services.coordination.drills import drills
from cluster_cli.services.coordination.engines import ENGINES, service_unit
from cluster_cli.services.coordination.members import members
from cluster_cli.services.coordination.names import ROOT, certificate_name, password_name
from cluster_cli.services.coordination.rules import RULES
from cluster_cli.services.coordination.snapshots import (
    backup_nodes_have_no_server,
    backups_are_possible,
    snapshots,
)
from cluster_cli.services.coordination.status import STATUS
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.sources import every_node, nodes


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for the members of a service."""
    topology = cluster.topology
    for name, service in topology.coordination.items():
        if node in service.nodes:
            engine = ENGINES[service.engine]
            reports = bool(engine.reporter and topology.monitoring)
            units = (engine.unit, service_unit(service.engine, name), *([engine.reporter] if reports else []))
            files = (engine.metrics,) if reports else ()
            variables = engine.variables(topology, name, service, node)
            yield Role(service.engine, variables, engine.packages, units, files)


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports for clients and for members.

    The member ports are open to all nodes, because a node removed from the service votes until it is replaced.
    """
    by_node, others = cluster_addresses(topology), every_node(topology)
    for name, service in topology.coordination.items():
        path: FieldPath = ("coordination", name)
        engine, users = ENGINES[service.engine], nodes(topology, (*service.nodes, *service.clients))
        ports = {engine.client_port: users} | dict.fromkeys(engine.peer_ports, others)
        for node in service.nodes:
            for port, sources in ports.items():
                what = f"coordination {name}"
                yield Listener(path, node, port, what, engine.process, sources, by_node.get(node))
            if engine.leader_port:
                # The listener names no process, because a follower does not listen on this port.
                yield Listener(path, node, engine.leader_port, what, "", others, by_node.get(node))
        yield from former_members(topology, name)


def former_members(topology: Topology, name: str) -> Iterator[Listener]:
    """Yield the member ports for the nodes that, according to the topology, do not run the engine.

    Any of these nodes might have been a member until now. It might even be the leader, and its replacement must
    copy the data from the leader. So the ports stay open.
    """
    service = topology.coordination[name]
    engine, by_node, sources = ENGINES[service.engine], cluster_addresses(topology), every_node(topology)
    running = {
        node for each in topology.coordination.values() if each.engine == service.engine for node in each.nodes
    }
    ports = (*engine.peer_ports, *([engine.leader_port] if engine.leader_port else []))
    for node, port in product((node for node in topology.nodes if node not in running), ports):
        yield Listener(("coordination", name), node, port, f"coordination {name}", "", sources, by_node.get(node))


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificate of a member or client."""
    for name, service in topology.coordination.items():
        combined = ENGINES[service.engine].combined
        if node in service.nodes:
            yield Certificate(certificate_name(name), usage="both", combined=combined)
        elif node in service.clients:
            yield Certificate(certificate_name(name), usage="client", combined=combined)


def metrics(topology: Topology) -> Iterator[Target]:
    """Yield the metrics endpoints of the members that Prometheus scrapes directly."""
    for name, service in topology.coordination.items():
        if port := ENGINES[service.engine].metrics_port:
            for node in service.nodes:
                what = f"metrics of coordination {name} on {node}"
                yield Target(service.engine, node, port, ENGINES[service.engine].process, what)


def passwords(topology: Topology) -> Iterator[str]:
    """Yield the names of the passwords of all accounts."""
    for name, service in topology.coordination.items():
        yield from (password_name(name, account) for account in (ROOT, *service.accounts))


COORDINATION = Service(
    name="coordination",
    title="Run coordination services",
    roles=tuple(ENGINES),
    on_node=on_node,
    rules=(*RULES, backups_are_possible, backup_nodes_have_no_server),
    listeners=listeners,
    certificates=certificates,
    secrets=(
        SecretDeclaration(
            "coordination_<service>.<account>",
            "the password of account <account> in coordination service <service>",
            password,
            passwords,
            stages=("coordination",),
            fixed="an account has one password, so its clients would be rejected",
            instead="create another account with the same prefixes, let the application use it, "
            "and remove this one",
        ),
    ),
    members=members,
    metrics=metrics,
    alerts=alerts,
    drills=drills,
    snapshots=snapshots,
    status=(STATUS,),
    stop_if_removed=(
        *(service_unit(engine, "") for engine in ENGINES),
        *(engine.reporter for engine in ENGINES.values() if engine.reporter),
    ),
    together=True,
)
