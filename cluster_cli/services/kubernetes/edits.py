"""Compare the topology with the networks, taints and volumes that the running cluster has."""

from collections.abc import Iterator, Mapping
from ipaddress import IPv4Network
from typing import Any

from cluster_cli.contract.holdings import Loss
from cluster_cli.contract.precheck import NodeOutputs
from cluster_cli.services.kubernetes.network import endpoint
from cluster_cli.services.kubernetes.variables import node_rows
from cluster_cli.topology.kubernetes import Kubernetes
from cluster_cli.topology.model import Topology

Present = Mapping[str, Any]  # what a node uses (cluster_node/kubernetes/existing.py)
NEW_CLUSTER = "keep {}, or move the workloads to a new cluster"
REBOOT = "accept this, and then reboot each node in turn, which gives its pods new addresses"


def cluster_losses(topology: Topology, kubernetes: Kubernetes, present: Present) -> Iterator[Loss]:
    """Yield the changes of what is the same on all nodes."""
    network, old = kubernetes.network, present["endpoint"]
    if old and old != (new := endpoint(topology, kubernetes)):
        field = "port" if old.rpartition(":")[0] == new.rpartition(":")[0] else "through"
        text = f"moves the API from {old} to {new}, so the nodes lose it, and their pods are evicted"
        yield Loss(f"kubernetes.{field}", text, NEW_CLUSTER.format(old), refused=True)
    if (old := present["services"]) != str(network.services):
        text = f"changes from {old} to {network.services}, so all Services and DNS stop working"
        yield Loss("kubernetes.network.services", text, NEW_CLUSTER.format(old), refused=True)
    if not IPv4Network(old := present["pods"]).subnet_of(network.pods):
        text = f"changes from {old} to {network.pods}, so running pods are cut off"
        yield Loss("kubernetes.network.pods", text, NEW_CLUSTER.format(old), refused=True)
    if present["builtin_network"] != (network.plugin == "builtin"):
        yield Loss("kubernetes.network.plugin", "changes, so running pods are cut off", REBOOT)


def volume_losses(topology: Topology, kubernetes: Kubernetes, present: Present) -> Iterator[Loss]:
    """Yield the volumes that would get another path, which Kubernetes does not allow."""
    for name, volume in kubernetes.volumes.items():
        mount, own = topology.shares[volume.share].mount, f"cluster-{volume.namespace}-{name}"
        if mount and (old := present["volumes"].get(own, mount.path)) != mount.path:
            yield Loss(
                f"kubernetes.volumes.{name}",
                f"moves from {old} to {mount.path}, but its claim and its pods cannot follow",
                f"stop its pods, and delete the claim and the PersistentVolume {own}; that deletes no files",
                refused=True,
            )


def node_losses(node: str, wanted: Mapping[str, Any], present: Present) -> Iterator[Loss]:
    """Yield the changes that cut off or evict the pods of a node."""
    if present["builtin_network"] and (old := present["node_pods"]) != wanted["pods"]:
        text = f"changes from {old} to {wanted['pods']}, so the node's pods are cut off until it is rebooted"
        yield Loss(f"kubernetes.network.node_subnets.{node}", text, f"set it to {old}")
    added = [
        row["key"] for row in wanted["taints"] if row["effect"] == "NoExecute" and row not in present["taints"]
    ]
    if added and not wanted["drained"]:
        text = (
            f"gets {', '.join(added)} with NoExecute, so pods are evicted regardless of their disruption budgets"
        )
        yield Loss(f"kubernetes.workers.{node}.taints", text, f"run `cluster node drain {node}` first")


def losses(topology: Topology, answers: NodeOutputs) -> list[Loss]:
    """Return what the edits would do to running pods. If something is refused, its consequences are left out."""
    if not (kubernetes := topology.kubernetes):
        return []
    found: dict[str, Loss] = {}
    for node, wanted in node_rows(topology, kubernetes).items():
        if present := answers.get(node, {}).get("present"):
            shared = (
                *cluster_losses(topology, kubernetes, present),
                *volume_losses(topology, kubernetes, present),
            )
            found |= {loss.name: loss for loss in (*shared, *node_losses(node, wanted, present))}
    return [loss for loss in found.values() if loss.refused] or list(found.values())
