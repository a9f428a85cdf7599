"""Apply what belongs to the whole cluster: kubeadm's shared configuration, manifests and charts."""

import base64
import json
import re
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.kubernetes.api import Api, is_ready
from cluster_node.kubernetes.changes import shared_config
from cluster_node.kubernetes.kubeadm import phases
from cluster_node.kubernetes.tools import Settings, attempt, digest, failure, installed_version, run
from cluster_node.kubernetes.waiting import retry

CONFIG_MAP = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config"
PROXY_SETTINGS = "/api/v1/namespaces/kube-system/configmaps/kube-proxy"
PROXY = "/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy"
APPLY = ("--server-side", "--force-conflicts", "--field-manager=cluster", "--filename=-")
DIFFERENT = 1  # the exit code of `kubectl diff`
# These errors pass: the server restarts, or a definition or a webhook from an earlier object is not ready.
PASSING = re.compile("connection refused|connection reset|EOF|timed? ?out|no matches for kind|calling webhook")


def run_phases_once(request: Settings, mark: str, *names: str) -> bool:
    """Run phases for the whole cluster if the configuration has changed. Return whether it has.

    The mark is in the cluster, so that a restore takes it back, too. During an upgrade, kubeadm is in charge.
    """
    api, key, wanted = Api(request["endpoint"]), f"cluster.internal/{mark}", digest(request["configuration"])
    current = retry(lambda: api.call("GET", CONFIG_MAP))["metadata"].get("annotations", {}).get(key)
    is_rewound = f"kubernetesVersion: v{installed_version()}\n" not in retry(lambda: shared_config(request))
    if not request["is_settled"] or (current == wanted and not is_rewound):
        return False
    if not request["dry"]:
        retry(lambda: phases(request, *names))
        # The add-ons follow each upload.
        marks = {"cluster.internal/addons": None, key: wanted}
        retry(lambda: api.call("PATCH", CONFIG_MAP, {"metadata": {"annotations": marks}}))
    return True


def upload(request: Settings) -> list[str]:
    """Store the configuration from which kubeadm sets up and upgrades nodes."""
    changed = run_phases_once(request, "uploaded", "upload-config kubeadm", "upload-config kubelet")
    return ["store kubeadm's configuration in the cluster"] if changed else []


def addons(request: Settings) -> list[str]:
    """Let kubeadm install kube-proxy and CoreDNS. kube-proxy reads its settings only when it starts."""
    api = Api(request["endpoint"])

    def proxy_settings() -> object:
        return retry(lambda: api.call("GET", PROXY_SETTINGS)).get("data")

    before = proxy_settings()
    if not run_phases_once(request, "addons", "addon all"):
        return []
    if before and before != (after := proxy_settings()):
        mark = {"metadata": {"annotations": {"cluster.internal/settings": digest(after)}}}
        retry(lambda: api.call("PATCH", PROXY, {"spec": {"template": mark}}))
    return ["apply kube-proxy and CoreDNS"]


def kubectl(*args: str, stdin: str = "") -> str:
    """Run kubectl, and repeat it after an error that passes. Raises RefusedError."""

    def once() -> Any:
        result = attempt("kubectl", *args, stdin=stdin)
        if result.returncode and PASSING.search(result.stderr):
            raise failure(result)
        return result

    if (result := retry(once, 120.0, 2.0)).returncode:
        raise failure(result)
    return str(result.stdout)


def apply(request: Settings) -> list[str]:
    """Apply a manifest if it differs. Objects are only named, because the differences may be secret."""
    result = attempt("kubectl", "diff", *APPLY, stdin=request["text"])
    if not result.returncode:
        return []
    if not request["dry"]:
        try:
            kubectl("apply", *APPLY, stdin=request["text"])
        except RefusedError as error:
            raise RefusedError(f"{request['name']}: {error}") from error
    found = re.findall(r"^\+\+\+ \S+/(?:\S+\.)?v\d\w*\.([A-Z]\S+)", result.stdout, re.MULTILINE)
    changed = ", ".join(name.replace("..", ".") for name in found) if result.returncode == DIFFERENT else ""
    return [f"apply {request['name']}" + (f": {changed}" if changed else "")]


def remove_ingress(request: Settings) -> list[str]:
    """Remove the ingress controller, if the cluster has installed one."""
    api, namespace = Api(request["endpoint"]), "/api/v1/namespaces/cluster-ingress"
    if retry(lambda: api.call("GET", namespace)).get("status", {}).get("phase") != "Active":
        return []
    if not request["dry"]:
        kinds = "ingress,ingressclass,clusterrolebinding,clusterrole,namespace"
        kubectl("delete", kinds, "--all-namespaces", "--selector=cluster.internal/part=ingress")
    return ["remove the ingress controller"]


def chart(request: Settings) -> list[str]:
    """Install or upgrade a release, unless its last revision succeeded with the same chart and values."""
    row = request["chart"]
    where, mark = (row["name"], f"--namespace={row['namespace']}"), f"cluster {digest(row)}"
    try:
        last = (json.loads(attempt("helm", "history", *where, "--output=json").stdout or "[]") or [{}])[-1]
    except FileNotFoundError:  # a dry run comes before the installation of helm
        last = {}
    if (last.get("status"), last.get("description")) == ("deployed", mark):
        return []
    if not request["dry"]:
        if last.get("status", "").startswith("pending"):  # an interrupted run would block the release for good
            kubectl("delete", "secret", where[1], f"sh.helm.release.v1.{row['name']}.v{last['revision']}")
        with tempfile.NamedTemporaryFile(suffix=".tgz") as file:
            Path(file.name).write_bytes(base64.b64decode(row["archive"]))
            source = [file.name if row["archive"] else row["chart"]]
            source += [
                f"--{flag}={row[key]}"
                for flag, key in (("repo", "repository"), ("version", "version"))
                if row[key]
            ]
            options = (
                "--install",
                "--create-namespace",
                "--wait",
                "--timeout=10m",
                "--reset-values",
                "--values=-",
            )
            run("helm", "upgrade", *where, *source, *options, f"--description={mark}", stdin=row["values"])
    return [f"install the chart {row['name']}"]


def unready(request: Settings) -> Iterator[str]:
    """Yield what is not ready yet, of the nodes in `present` and of the cluster's own pods on them."""
    api = Api(request["endpoint"])
    nodes = api.nodes()
    yield from (f"node {name}" for name in request["present"] if not (name in nodes and is_ready(nodes[name])))
    pods = {
        namespace: api.items(f"/api/v1/namespaces/{namespace}/pods")
        for namespace in ("kube-system", "cluster-check", "cluster-ingress")
    }
    own = [pod for rows in pods.values() for pod in rows if "deletionTimestamp" not in pod["metadata"]]

    def nodes_with(label: str, ready: bool = True) -> set[str]:
        found = (pod for pod in own if pod["metadata"].get("labels", {}).get("k8s-app") == label)
        return {pod["spec"].get("nodeName", "") for pod in found if is_ready(pod) == ready}

    for label in ("kube-proxy", "check", "ingress"):
        wanted = (name for name in request["present"] if label != "ingress" or name in request["ingress_nodes"])
        done = nodes_with(label) - nodes_with(label, ready=False)  # an old pod may be serving beside its successor
        yield from (f"pod {label} on {name}" for name in wanted if name not in done)
    if not nodes_with("kube-dns"):
        yield "CoreDNS"


def waiting_for(request: Settings) -> dict[str, Any]:
    """Return what the cluster is waiting for."""
    return {"left": retry(lambda: list(unready(request)))}
