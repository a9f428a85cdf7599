"""Describe this node and the cluster, for `cluster status` and for Prometheus."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.metrics import Sample, write_samples
from cluster_node.kubernetes import certificates, health
from cluster_node.kubernetes.api import Api, is_ready
from cluster_node.kubernetes.members import Member
from cluster_node.kubernetes.tools import Settings, installed_version, is_control_plane

METRICS_FILE, METRIC = "/run/cluster-kubernetes-metrics/kubernetes.prom", "cluster_kubernetes"
DNS = "/apis/apps/v1/namespaces/kube-system/deployments/coredns"


def works(check: Callable[[], object]) -> bool:
    """Return whether a check raises no RefusedError."""
    try:
        check()
    except RefusedError:
        return False
    return True


def describe(settings: Settings) -> dict[str, Any]:
    """Return this node's version. For the control plane, add its servers and what its API says of all nodes."""
    row: dict[str, Any] = {"version": installed_version()}
    if not is_control_plane(settings):
        return row
    row["servers"] = {
        "kube-apiserver": works(lambda: Api.local(settings, health.SECONDS).call("GET", "/readyz")),
        **{
            name: works(partial(health.check_port, name, port, tls=True))
            for name, port in health.CONTROLLERS.items()
        },
    }
    with suppress(RefusedError):
        row["etcd"] = Member().state()
        row["members"] = [member.get("name") or address for address, member in Member().members().items()]
        api = Api.local(settings, health.SECONDS)
        row["dns"] = api.call("GET", DNS).get("status", {}).get("readyReplicas", 0)
        row["nodes"] = {
            name: {"ready": is_ready(node), "cordoned": node["spec"].get("unschedulable", False)}
            for name, node in api.nodes().items()
        }
        row["volumes"] = {
            it["metadata"]["name"]: (it["spec"].get("hostPath") or it["spec"].get("local") or {}).get("path", "")
            for it in api.call("GET", "/api/v1/persistentvolumes").get("items", ())
        }
    return row


def samples(settings: Settings) -> Iterator[Sample]:
    """Yield the metrics of this node."""
    row = describe(settings)
    for name, path in certificates.files(settings).items():
        begins, ends = certificates.validity(path)
        yield "certificate_start_seconds", {"name": name}, int(begins)
        yield "certificate_end_seconds", {"name": name}, int(ends)
    if is_control_plane(settings):
        state = row.get("etcd", {}).get("state")
        servers = {**row["servers"], "etcd": state in ("leader", "follower")}
        yield from (("server_up", {"server": name}, is_up) for name, is_up in servers.items())
        yield "etcd_leader", {}, state == "leader"
    if "nodes" in row:
        yield "dns_pods", {}, row["dns"]
        for name in settings["nodes"]:
            yield "node_ready", {"node": name}, row["nodes"].get(name, {}).get("ready", False)


def write_metrics(settings: Settings) -> None:
    """Write the file for the node exporter."""
    write_samples(METRICS_FILE, METRIC, samples(settings))
