"""Build the variables of the role `kubernetes`."""

import re
from pathlib import Path
from typing import Any

from cluster_cli.services.kubernetes import lab
from cluster_cli.services.kubernetes.configuration import LAB_COREFILE, builds_software, configuration
from cluster_cli.services.kubernetes.network import pod_subnets
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.kubernetes import Kubernetes, Worker
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import domain

CONTROL_PLANE_TAINT, INGRESS_LABEL = "node-role.kubernetes.io/control-plane:NoSchedule", "cluster.internal/ingress"
MIN_METRICS_SECONDS = 10


def check_host(topology: Topology) -> str:
    """Return the host name of the Ingress that verification and drills request."""
    return f"cluster-check.{domain(topology)}"


def taint(text: str) -> dict[str, str]:
    """Return a taint as the API has it."""
    setting, _, effect = text.rpartition(":")
    key, _, value = setting.partition("=")
    return {"key": key, **({"value": value} if value else {}), "effect": effect}


def node_rows(topology: Topology, kubernetes: Kubernetes) -> dict[str, dict[str, Any]]:
    """Return what the cluster knows of each node."""
    subnets, rows = pod_subnets(topology, kubernetes), {}
    for node in kubernetes.nodes:
        worker = kubernetes.workers.get(node) or Worker()
        rows[node] = {
            "address": str(cluster_addresses(topology)[node]),
            "pods": str(subnets[node]),
            "labels": {**worker.labels, **({INGRESS_LABEL: "true"} if node in kubernetes.ingress_nodes else {})},
            "taints": [*map(taint, worker.taints if node in kubernetes.pod_nodes else [CONTROL_PLANE_TAINT])],
            "drained": topology.nodes[node].drained,
        }
    return rows


def image_vars(topology: Topology, kubernetes: Kubernetes) -> dict[str, Any]:
    """Return the images of the cluster's own pods. A lab's replace the defaults."""
    is_built, sources, ingress = builds_software(topology, kubernetes), kubernetes.sources, kubernetes.ingress
    has_check, has_ingress = (
        "check_image" in sources.model_fields_set,
        ingress and "image" in ingress.model_fields_set,
    )
    return {
        "kubernetes_check_image": lab.CHECK_IMAGE if is_built and not has_check else sources.check_image,
        "kubernetes_ingress_image": lab.INGRESS_IMAGE
        if is_built and not has_ingress
        else ingress and ingress.image or "",
        "kubernetes_mirrors": dict(sources.mirrors),
    }


@cached_per_topology
def shared_vars(topology: Topology, topology_path: str) -> dict[str, Any]:
    """Return the variables that are the same on all nodes."""
    kubernetes, monitoring = topology.kubernetes, topology.monitoring
    assert kubernetes
    sources, documents = kubernetes.sources, configuration(topology, kubernetes)

    def located(name: str | None) -> str:
        return (
            name or ""
            if re.match("https?://|$", name or "")
            else str(resolve_path(Path(topology_path), str(name)))
        )

    balancers = topology.load_balancers[kubernetes.through].nodes
    return {
        "kubernetes_version": kubernetes.version,
        "kubernetes_control_plane": list(kubernetes.control_plane),
        "kubernetes_nodes": node_rows(topology, kubernetes),
        "kubernetes_configuration": documents,
        "kubernetes_corefile": LAB_COREFILE if documents[0].get("dns") == {"imageTag": lab.DNS_TAG} else "",
        "kubernetes_builtin_network": kubernetes.network.plugin == "builtin",
        "kubernetes_programs": located(sources.programs),
        "kubernetes_helm": located(sources.helm),
        "kubernetes_checksums": list(sources.checksums),
        "kubernetes_archives": [located(sources.archives)] if sources.archives else [],
        **image_vars(topology, kubernetes),
        "kubernetes_check_host": check_host(topology),
        "kubernetes_ingress_nodes": list(kubernetes.ingress_nodes),
        "kubernetes_ingress_arguments": list(kubernetes.ingress.arguments if kubernetes.ingress else ()),
        "kubernetes_balancers": [str(cluster_addresses(topology)[node]) for node in balancers],
        "kubernetes_manifests": [located(name) for name in kubernetes.manifests],
        "kubernetes_charts": [
            {
                "name": name,
                "namespace": chart.namespace,
                "chart": "" if chart.is_local else chart.chart,
                "path": located(chart.chart) if chart.is_local else "",
                "repository": chart.repository or "",
                "version": chart.version or "",
                "values": located(chart.values),
            }
            for name, chart in kubernetes.charts.items()
        ],
        "kubernetes_volumes": [
            {"name": name, "namespace": volume.namespace, "path": mount.path}
            for name, volume in kubernetes.volumes.items()
            if (mount := topology.shares[volume.share].mount)
        ],
        "kubernetes_drain_seconds": kubernetes.drain_timeout // SECOND,
        "kubernetes_metrics_seconds": max(MIN_METRICS_SECONDS, monitoring.interval // SECOND) if monitoring else 0,
    }
