"""Define the service that prepares the real servers of LVS: their virtual IPs, ARP settings, tunnel and routes."""

from collections.abc import Iterator
from typing import Any

from cluster_cli.contract.document import Document
from cluster_cli.contract.kernels import KernelNeed
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.lvs import VirtualService, real_servers
from cluster_cli.topology.model import Topology

UNIT = "cluster-lvs-server"
MISSING_COMMAND = "python3 -IB /usr/local/lib/cluster/lvs-server missing"


def service_vars(topology: Topology, service: VirtualService, port: int) -> dict[str, Any]:
    """Return an item of `lvs_server_services`."""
    if service.backend.forwarding != "nat":
        return {"forwarding": service.backend.forwarding, "address": str(service.vip.address)}
    return {
        "forwarding": "nat",
        "protocol": service.backend.transport,
        "port": port,
        "gateway": service.gateway,
        "directors": [address_texts(topology, "cluster")[node] for node in service.balancer.nodes],
    }


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for a node in a backend of LVS."""
    topology = cluster.topology
    if rows := [service_vars(topology, *entry) for entry in real_servers(topology).get(node, ())]:
        variables = {
            "lvs_server_address": address_texts(topology, "cluster")[node],
            "lvs_server_services": [row for index, row in enumerate(rows) if row not in rows[:index]],
        }
        yield Role("lvs_server", variables, units=(UNIT,))


def kernels(topology: Topology) -> Iterator[KernelNeed]:
    """Yield the module for the end of a tunnel."""
    for node, entries in real_servers(topology).items():
        if any(service.backend.forwarding == "tunnel" for service, _ in entries):
            yield KernelNeed("a tunnel of LVS", (node,), ("ipip",))


def describe(answers: QueryResults) -> dict[str, list[str]]:
    """Return the commands that a real server's kernel lacks, for each real server that answered."""
    outcomes = answers.for_query("lvs server")
    return {node: outcome.stdout.splitlines() for node, outcome in outcomes.items() if outcome.rc == 0}


def problems(_: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield the real servers that cannot answer clients. Their health checks do not notice that."""
    for node, missing in STATUS.of(document).items():
        if missing:
            yield StatusProblem(f"{node}: a setting for LVS is not in effect: {missing[0]}", "cluster up")


STATUS: Status[dict[str, list[str]]] = Status(
    "real_servers",
    lambda _, host: {"lvs server": MISSING_COMMAND} if "lvs_server" in host.groups else {},
    describe,
    problems,
)
LVS_SERVER = Service(
    name="lvs_server",
    title="Prepare the real servers of LVS",
    roles=("lvs_server",),
    on_node=on_node,
    kernels=kernels,
    status=(STATUS,),
    stop_if_removed=(UNIT,),
)
