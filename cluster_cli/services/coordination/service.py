"""Declare the coordination services: etcd or ZooKeeper on three or five nodes, with application accounts."""

from collections.abc import Iterator
from itertools import product

from cluster_cli.base.keys import password
from cluster_cli.contract.coordination import ROOT_ACCOUNT, certificate_name, password_name
from cluster_cli.contract.declarations import Certificate, Listener, SecretDeclaration, SystemAccount, Target
from cluster_cli.contract.picture import Group, Layer, holder_line, node_line
from cluster_cli.contract.service import Cluster, Role, Service, no_items
from cluster_cli.services.coordination.alerts import alerts
from cluster_cli.services.coordination.drills import drills
from cluster_cli.services.coordination.engines import ENGINES, engine_of, service_unit
from cluster_cli.services.coordination.holdings import holdings
from cluster_cli.services.coordination.members import members
from cluster_cli.services.coordination.rules import RULES
from cluster_cli.services.coordination.snapshots import (
    check_coordination_backups,
    stores,
)
from cluster_cli.services.coordination.status import STATUS
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.coordination import Coordination
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.sources import all_node_sources, node_sources

DATA_FOLDERS = {"/var/lib/cluster-etcd": "the keys of etcd", "/var/lib/cluster-zookeeper": "the keys of ZooKeeper"}
DATA_ADVICE = {
    "etcd": "To move its keys, save them first with `etcdctl snapshot save FILE`, and copy them to the new etcd",
    "zookeeper": "To move its znodes, save its `dataDir` first, and copy the znodes with a client",
}


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the engine's role for each service of which the node is a member."""
    topology = cluster.topology
    for name, service in topology.coordination.items():
        if node in service.nodes:
            engine = ENGINES[service.engine]
            writes_metrics = bool(engine.metrics_unit and topology.monitoring)
            units = (
                engine.unit,
                service_unit(service.engine, name),
                *([engine.metrics_unit] if writes_metrics else []),
            )
            files = (engine.metrics_file,) if writes_metrics else ()
            variables = engine.variables(topology, name, service, node)
            packaged = (engine.packaged_unit.removesuffix(".service"),) if engine.packaged_unit else ()
            yield Role(service.engine, variables, (service.engine,), units, files, conflicts=packaged)


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the client ports, and the peer ports that members use to talk to each other.

    The peer ports are open to all nodes of the cluster, not only to the listed members. The reason is that a node
    that was removed from the service's `nodes` keeps voting until a new member replaces it.
    """
    by_node, peer_sources = cluster_addresses(topology), all_node_sources(topology)
    for name, service in topology.coordination.items():
        path: FieldPath = ("coordination", name)
        engine, client_sources = (
            engine_of(service),
            node_sources(topology, (*service.nodes, *service.clients)),
        )
        ports = {engine.client_port: client_sources} | dict.fromkeys(engine.peer_ports, peer_sources)
        for node in service.nodes:
            for port, sources in ports.items():
                description = f"coordination {name}"
                yield Listener(
                    path,
                    node,
                    port,
                    description,
                    engine.process,
                    sources,
                    by_node.get(node),
                    moved_by=port_field(name, service),
                )
            if engine.leader_port:
                # The expected process name is left empty, because on a follower no process listens on this port.
                yield Listener(path, node, engine.leader_port, description, "", peer_sources, by_node.get(node))
        yield from former_member_listeners(topology, name)


def former_member_listeners(topology: Topology, name: str) -> Iterator[Listener]:
    """Yield the peer ports for the nodes that, according to the topology, do not run the engine.

    The ports stay open on these nodes, because any of them might be a former member that still votes: a removed
    member runs until a new member replaces it. If the former member is the leader, the new member must also be
    able to copy the data from it.
    """
    service = topology.coordination[name]
    engine, by_node, sources = engine_of(service), cluster_addresses(topology), all_node_sources(topology)
    running = {
        node for other in topology.coordination.values() if other.engine == service.engine for node in other.nodes
    }
    ports = (*engine.peer_ports, *([engine.leader_port] if engine.leader_port else []))
    for node, port in product((node for node in topology.nodes if node not in running), ports):
        yield Listener(
            ("coordination", name),
            node,
            port,
            f"coordination {name}",
            "",
            sources,
            by_node.get(node),
            moved_by=port_field(name, service),
        )


def port_field(name: str, service: Coordination) -> str:
    """Return the field that moves a service's ports; empty if there is none."""
    return f"coordination.{name}.port" if service.engine == "etcd" else ""


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificate of a member or client."""
    for name, service in topology.coordination.items():
        combined = ENGINES[service.engine].combined_pem
        if node in service.nodes:
            yield Certificate(certificate_name(name), usage="both", combined=combined)
        elif node in service.clients:
            yield Certificate(certificate_name(name), usage="client", combined=combined)


def metrics(topology: Topology) -> Iterator[Target]:
    """Yield the metrics endpoints of the members that Prometheus scrapes directly."""
    for name, service in topology.coordination.items():
        if port := engine_of(service).metrics_port:
            for node in service.nodes:
                description = f"metrics of coordination {name} on {node}"
                yield Target(service.engine, node, port, ENGINES[service.engine].process, description)


def password_names(topology: Topology) -> Iterator[str]:
    """Yield the secret names of all account passwords."""
    for name, service in topology.coordination.items():
        yield from (password_name(name, account) for account in (ROOT_ACCOUNT, *service.accounts))


def accounts(topology: Topology) -> Iterator[SystemAccount]:
    """Yield the account of each engine."""
    for engine in sorted({service.engine for service in topology.coordination.values()}):
        yield SystemAccount(engine, "coordination")


def picture(topology: Topology) -> Iterator[Group]:
    """Yield each service, with its leader and the members that reach a majority."""
    for name, service in topology.coordination.items():
        engine, nodes = ENGINES[service.engine], service.nodes
        selector = f'{{instance=~"{"|".join(nodes)}"}}'
        lines = (
            holder_line("leader", engine.leader_metric + selector, nodes),
            node_line("members", engine.majority_metric, nodes, "voting", "no majority"),
        )
        yield Group(
            ("coordination", name),
            f"Coordination · {name}",
            Layer.DATA,
            nodes,
            service.engine,
            used_by=service.clients,
            lines=lines,
        )


COORDINATION = Service(
    name="coordination",
    title="Run coordination services",
    roles=tuple(ENGINES),
    on_node=on_node,
    picture=picture,
    rules=(*RULES, check_coordination_backups),
    listeners=listeners,
    certificates=certificates,
    secrets=(
        SecretDeclaration(
            "coordination_<service>.root",
            "the password with which the members administer coordination service <service>",
            password,
            no_items,  # the next declaration names it
            stages=("coordination",),
            why_not_rotatable="the members log in to each other with it, and accept only one value",
            leak_hint="it is of no use without the certificate of a member or client",
        ),
        SecretDeclaration(
            "coordination_<service>.<account>",
            "the password of account <account> in coordination service <service>",
            password,
            password_names,
            stages=("coordination", "hadoop"),
            has_one_value=lambda topology, secret: any(
                secret.startswith(f"coordination_{name}.") and service.engine == "etcd"
                for name, service in topology.coordination.items()
            ),
        ),
    ),
    members=members,
    metrics=metrics,
    alerts=alerts,
    dashboards="cluster_cli.services.coordination.dashboards",
    drills=drills,
    stores=stores,
    holdings=holdings,
    status=(STATUS,),
    stop_if_removed=(
        *(service_unit(engine, "") for engine in ENGINES),
        *(engine.metrics_unit for engine in ENGINES.values() if engine.metrics_unit),
    ),
    starts_jointly=True,
    independent=True,
    needs=("certificates",),
    accounts=accounts,
    data_folders=DATA_FOLDERS,
    backed_up=tuple(DATA_FOLDERS),
    data_advice=DATA_ADVICE,
    masked_units=tuple(engine.packaged_unit for engine in ENGINES.values() if engine.packaged_unit),
    waits_for_peers=("etcd",),
)
