"""Declare the logs service, which stores the logs of all nodes centrally on one or two receivers."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Certificate, Listener
from cluster_cli.contract.drills import DrillClient, DrillTarget
from cluster_cli.contract.members import Members
from cluster_cli.contract.picture import Group, Layer, unit_line
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.logs.alerts import alerts
from cluster_cli.services.logs.holdings import LOG_DIRECTORY, RECEIVER, SHIPPER, holdings, stores
from cluster_cli.services.logs.rules import RULES
from cluster_cli.services.logs.status import STATUS
from cluster_cli.services.logs.variables import CERTIFICATE, logs_vars, metrics_files
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.logs import LOGS_PORT
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.sources import all_node_sources

SENDER, RECEIVER_CONFIG = "cluster-log-sender", "/etc/cluster/logs/receiver.conf"
QUEUE_DIRECTORY = f"/var/lib/{SENDER}"
SHIPPER_DIRECTORY = "/etc/cluster/logs/shipping"  # the directory with the shipper's settings and secrets


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role `logs`, which every node gets. Receivers also forward the logs, if there is an endpoint."""
    if variables := logs_vars(cluster, node):
        enabled_by_unit = {SENDER: True, RECEIVER: variables["logs_receives"], SHIPPER: variables["logs_ship"]}
        units = tuple(unit for unit, enabled in enabled_by_unit.items() if enabled)
        files = tuple(metrics_files(cluster.topology, node))
        yield Role("logs", variables, ("logs",), units, files)


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the port of each receiver. All nodes of the cluster may connect to it."""
    address_of = cluster_addresses(topology)
    for i, name in enumerate(topology.logs.nodes if topology.logs else ()):
        path: FieldPath = ("logs", "nodes", i)
        yield Listener(path, name, LOGS_PORT, "logs", "rsyslogd", all_node_sources(topology), address_of.get(name))


def members(topology: Topology) -> Iterator[Members]:
    """Yield the receivers as one group of redundant nodes.

    The group requires no healthy receiver (`needed` is 0). Each receiver has all logs, and the senders queue their
    logs while a receiver is down.
    """
    if topology.logs:
        nodes = topology.logs.nodes
        lost = {nodes[0]: "the collected logs of all nodes"} if len(nodes) == 1 else {}
        yield Members("logs", "receivers", nodes, needed=0, local_data=lost)


def first_sender(topology: Topology) -> str:
    """Return the first node that sends logs but is not a receiver, or "" if there is no such node."""
    return next((name for name in topology.nodes if topology.logs and name not in topology.logs.nodes), "")


def drill_clients(topology: Topology) -> Iterator[DrillClient]:
    """Yield the test client that writes log records. It runs on a node, because only nodes send their logs."""
    if topology.logs and (node := first_sender(topology)):
        yield DrillClient(
            f"records of {node}",
            "logs.drill",
            {"folder": f"{LOG_DIRECTORY}/logs"},
            nodes=(node,),
            writes=True,
            copies=topology.logs.nodes,
            catch_up_seconds=120,  # a sender must notice that a receiver is back, and send its queue
            in_order=True,
        )


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield the targets into which `cluster drill` injects faults: the receivers, their shipper, and one sender.

    The shipper is the program that forwards logs to external endpoints. The sender is the one on the node that
    `first_sender` returns, because the test client of `cluster drill` writes its log messages on that node.
    """
    clients = tuple(drill_clients(topology))
    for receivers in members(topology):
        yield DrillTarget(
            "logs/receivers",
            (receivers,),
            RECEIVER,
            LOGS_PORT,
            clients,
            clients_wait=True,
            data=LOG_DIRECTORY,
            configuration=RECEIVER_CONFIG,
            certificate=CERTIFICATE,
        )
        if topology.logs and topology.logs.ship:
            has_secret = any(endpoint.secret for endpoint in topology.logs.ship.values())
            yield DrillTarget(
                "logs/shipper",
                (receivers,),
                SHIPPER,
                port=0,
                clients=clients,
                control="logs.drill",
                only_process=True,
                clients_wait=True,
                key=f"{SHIPPER_DIRECTORY}/secrets.json" if has_secret else "",
            )
    if node := first_sender(topology):
        senders = Members("logs", "sender", (node,), needed=0)
        yield DrillTarget(
            "logs/sender",
            (senders,),
            SENDER,
            port=0,
            clients=clients,
            control="logs.drill",
            only_process=True,
            clients_wait=True,
            data=QUEUE_DIRECTORY,
            certificate=CERTIFICATE,
        )


def picture(topology: Topology) -> Iterator[Group]:
    """Yield the receivers."""
    if nodes := topology.logs.nodes if topology.logs else ():
        lines = (unit_line("receivers", RECEIVER, nodes),)
        yield Group(("logs",), "Logs", Layer.SUPPORT, nodes, lines=lines)


LOGS = Service(
    name="logs",
    title="Collect logs",
    roles=("logs",),
    on_node=on_node,
    picture=picture,
    rules=RULES,
    listeners=listeners,
    certificates=lambda topology, _: [Certificate(CERTIFICATE, usage="both")] if topology.logs else [],
    members=members,
    alerts=alerts,
    drills=drills,
    status=(STATUS,),
    data_folders={LOG_DIRECTORY: "the logs of the cluster"},
    backed_up=(LOG_DIRECTORY,),
    holdings=holdings,
    stores=stores,
    not_in_twin={"receivers of alerts and logs": ("logs.ship",)},
    shown_in="watchers",
)
