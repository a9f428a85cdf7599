"""Keep the labels, taints and drains of all nodes. What others have set on a node stays."""

import json
from collections.abc import Iterator, Mapping
from functools import partial
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.kubernetes.api import Api, Object, is_ready
from cluster_node.kubernetes.tools import Settings, attempt, failure
from cluster_node.kubernetes.waiting import retry

MANAGED = "cluster.internal/managed"  # the annotation with what the topology has set
MIRROR = "kubernetes.io/config.mirror"
DRAIN = ("--ignore-daemonsets", "--delete-emptydir-data", "--skip-wait-for-delete-timeout=60", "--timeout=15s")


def taint_name(taint: Mapping[str, str]) -> str:
    """Return what tells a taint from others."""
    return f"{taint['key']}:{taint['effect']}"


def patch_for(node: Object, wanted: Mapping[str, Any]) -> Object:
    """Return the merge patch that gives a node what the topology says; empty if it has that."""
    metadata, spec = node["metadata"], node["spec"]
    before = json.loads(metadata.get("annotations", {}).get(MANAGED, "{}"))
    # A node that somebody else has cordoned stays so when its drain ends.
    cordons = wanted["drained"] and (before.get("cordoned", False) or not spec.get("unschedulable"))
    names = [*map(taint_name, wanted["taints"])]
    own = {"labels": sorted(wanted["labels"]), "taints": names, "cordoned": cordons}
    labels = dict.fromkeys(before.get("labels", ())) | wanted["labels"]
    foreign = [row for row in spec.get("taints", ()) if taint_name(row) not in (*before.get("taints", ()), *names)]
    taints = [*foreign, *wanted["taints"]]
    unschedulable = wanted["drained"] or (spec.get("unschedulable", False) and not before.get("cordoned"))

    def comparable(rows: list[Object]) -> set[tuple[str, str]]:
        return {(taint_name(row), row.get("value", "")) for row in rows}

    if (
        own == before
        and all(metadata["labels"].get(key) == value for key, value in labels.items())
        and comparable(taints) == comparable(spec.get("taints", []))
        and unschedulable == spec.get("unschedulable", False)
    ):
        return {}
    changed = {"labels": labels, "annotations": {MANAGED: json.dumps(own)}}
    return {
        "metadata": {"resourceVersion": metadata["resourceVersion"], **changed},
        "spec": {"taints": taints, "unschedulable": unschedulable},
    }


def update(settings: Settings) -> list[str]:
    """Give the nodes their labels and taints, and keep new pods away from drained nodes."""
    api, changed = Api(settings["endpoint"]), set[str]()

    def patch_all() -> None:
        for name, node in api.nodes().items():
            if name in settings["nodes"] and (patch := patch_for(node, settings["nodes"][name])):
                changed.add(name)
                if not settings["dry"]:
                    api.call("PATCH", f"/api/v1/nodes/{name}", patch)

    retry(patch_all)
    return [f"set the labels, taints and cordon of {name}" for name in sorted(changed)]


def pods_on(api: Api, node: str) -> Iterator[Object]:
    """Yield the metadata of a node's pods."""
    return (pod["metadata"] for pod in api.items(f"/api/v1/pods?fieldSelector=spec.nodeName={node}"))


def is_daemon(metadata: Object) -> bool:
    """Return whether a pod belongs to a DaemonSet."""
    return any(row["kind"] == "DaemonSet" for row in metadata.get("ownerReferences", ()))


def movable_pods(api: Api, node: str) -> Iterator[str]:
    """Yield the pods that a drain would evict."""
    for metadata in pods_on(api, node):
        if not (is_daemon(metadata) or MIRROR in metadata.get("annotations", {})):
            yield f"{metadata['namespace']}/{metadata['name']}"


def to_drain(settings: Settings) -> dict[str, Any]:
    """Return the working nodes that still have pods to move, and the nodes that have left the topology."""
    api = Api(settings["endpoint"])
    nodes = retry(api.nodes)
    own = [name for name, node in nodes.items() if MANAGED in node["metadata"].get("annotations", {})]
    departed = [name for name in own if name not in settings["nodes"]]
    drained = [name for name in own if name in departed or settings["nodes"][name]["drained"]]
    busy = [name for name in drained if is_ready(nodes[name]) and retry(partial(has_movable_pods, api, name))]
    return {"busy": busy, "departed": departed}


def has_movable_pods(api: Api, node: str) -> bool:
    """Return whether a drain of a node has anything to do."""
    return any(movable_pods(api, node))


def drain(request: Settings) -> dict[str, Any]:
    """Evict pods for some seconds, as far as disruption budgets allow. Return the pods that are left."""
    result = attempt("kubectl", "drain", request["name"], *DRAIN)
    if "cannot delete" in result.stderr:
        raise RefusedError(f"{failure(result)}\nnothing would create these pods again; delete them yourself")
    left = retry(lambda: sorted(movable_pods(Api(request["endpoint"]), request["name"])))
    return {"left": left if result.returncode else [], "budget": "disruption budget" in result.stderr}


def forget(request: Settings) -> None:
    """Delete a node from the cluster, with the pods that a drain leaves.

    Kubernetes would delete them about a minute later. Until then, Services and DNS would send clients to them.
    """
    api, node = Api(request["endpoint"]), request["name"]

    def delete() -> None:
        api.call("DELETE", f"/api/v1/nodes/{node}")
        for pod in filter(is_daemon, pods_on(api, node)):
            api.call("DELETE", f"/api/v1/namespaces/{pod['namespace']}/pods/{pod['name']}?gracePeriodSeconds=0")

    retry(delete)
