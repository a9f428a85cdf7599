"""Declare the groups of nodes of Kubernetes, and their drills."""

from collections.abc import Iterator
from functools import partial

from cluster_cli.contract.document import Document
from cluster_cli.contract.drills import DrillClient, DrillTarget, too_few_voters, web_client
from cluster_cli.contract.members import Members, majority
from cluster_cli.services.kubernetes.network import api_address, endpoint
from cluster_cli.services.kubernetes.status import STATUS, VOTING_STATES
from cluster_cli.services.kubernetes.variables import check_host
from cluster_cli.topology.kubernetes import Kubernetes
from cluster_cli.topology.model import Topology

NAME = "kubernetes"
REMOVAL_HINT = "the control plane needs three nodes; add one first: cluster node add NAME --like {node}"
EVICTION = "its pods move to other nodes, as far as their disruption budgets allow"


def is_serving(document: Document, node: str) -> bool:
    """Return whether all servers of a node of the control plane work."""
    row = STATUS.of(document)["control_plane"][node]
    return row["etcd"] in VOTING_STATES and not row["down"]


def is_ready(document: Document, node: str) -> bool:
    """Return whether a node can run pods."""
    return bool(STATUS.of(document)["nodes"][node]["ready"]) and document["nodes"][node]["reachable"]


def groups(kubernetes: Kubernetes) -> tuple[Members, Members, Members]:
    """Return the control plane, the nodes that run pods, and all nodes, each of which can be drained."""
    nodes, group = kubernetes.control_plane, partial(Members, name=NAME, is_healthy=is_ready)
    return (
        Members(
            "control plane of",
            NAME,
            nodes,
            majority(nodes),
            is_serving,
            has_replicas=True,
            removal_hint=REMOVAL_HINT,
        ),
        group("pods of", nodes=kubernetes.pod_nodes, impact=dict.fromkeys(kubernetes.pod_nodes, EVICTION)),
        group("nodes of", nodes=kubernetes.nodes, needed=0, drained_by=NAME, leaves_first=True),
    )


def members(topology: Topology) -> tuple[Members, ...]:
    """Return the groups of nodes."""
    return groups(topology.kubernetes) if topology.kubernetes else ()


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield the control plane and the workers. One client writes to the API, and one requests pages."""
    if not (kubernetes := topology.kubernetes):
        return
    control_plane, workers, _ = groups(kubernetes)
    settings, nodes = {"endpoint": endpoint(topology, kubernetes)}, kubernetes.control_plane
    clients = [
        DrillClient(
            "kubernetes API", "kubernetes.drill", settings, nodes=nodes, writes=True, copies=nodes, lasting=True
        )
    ]
    if kubernetes.ingress:
        address, port = api_address(topology, kubernetes), kubernetes.ingress.port
        clients.append(web_client("ingress", "http", address, port, host=check_host(topology), failing_from=300))
    yield DrillTarget(
        "kubernetes/control-plane",
        (control_plane,),
        "kubelet",
        port=0,
        clients=tuple(clients),
        leader=lambda document: STATUS.of(document)["leader"],
        needs_force=too_few_voters(nodes, "nodes"),
    )
    if kubernetes.workers:
        yield DrillTarget(
            "kubernetes/workers",
            (Members(workers.kind, NAME, tuple(kubernetes.workers), is_healthy=is_ready),),
            "kubelet",
            port=0,
            clients=tuple(clients),
            needs_force="" if len(workers.nodes) > 1 else "only one node runs pods",
        )
