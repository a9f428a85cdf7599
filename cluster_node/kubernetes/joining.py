"""Make this node a part of the cluster: create it, join it, or start again from the node's data."""

import os
import tempfile
import time
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.kubernetes import existing, health, members, pods, software
from cluster_node.kubernetes.api import Api
from cluster_node.kubernetes.kubeadm import document, init_documents, kubeadm, mark_applied, phases, registration
from cluster_node.kubernetes.tools import (
    ADMIN_CONF,
    APPLIED,
    CONFIG,
    ETCD_DATA,
    KUBELET,
    KUBELET_CONF,
    MANIFESTS,
    PKI,
    UNFINISHED,
    Settings,
    installed_version,
    is_control_plane,
    own_address,
    run,
)
from cluster_node.kubernetes.versions import numbers
from cluster_node.kubernetes.waiting import retry

AUTHORITIES = ("ca", "front-proxy-ca", "sa")  # the role writes these keys; kubeadm derives all others
BOOTSTRAP_CONF = CONFIG / "bootstrap-kubelet.conf"
PROCESSORS = {"x86_64": "amd64", "aarch64": "arm64"}
CA_CHECK = "FileAvailable--etc-kubernetes-pki-ca.crt"  # a worker that joins again has this file
API_SECONDS = 180.0


def holds_data() -> bool:
    """Return whether this node has a complete copy of the cluster's objects."""
    return (ETCD_DATA / "member").exists() and not UNFINISHED.exists()


def is_joined(settings: Settings) -> bool:
    """Return whether this node has joined a cluster in its present function."""
    if is_control_plane(settings):
        return holds_data()
    has_credentials = KUBELET_CONF.exists() or BOOTSTRAP_CONF.exists()
    return has_credentials and not UNFINISHED.exists() and not (MANIFESTS / "etcd.yaml").exists()


def look(request: Settings) -> dict[str, Any]:
    """Return the state of this node. Raises RefusedError if it belongs to a cluster with another `authority`."""
    if existing.authority().strip() not in request["authority"]:
        raise RefusedError(f"{CONFIG} belongs to another cluster of Kubernetes; nothing was changed")
    return {
        "joined": is_joined(request),
        "processor": PROCESSORS.get(os.uname().machine, os.uname().machine),
        "version": installed_version(),
        "programs": software.installed(),
        "archives": list(software.imported()) if installed_version() else [],
    }


def reset(settings: Settings) -> list[str]:
    """Remove what an earlier membership has left. The data of etcd is kept aside; return a note about it."""
    run("systemctl", "stop", "kubelet")
    pods.stop_all()
    keys = [path for path in PKI.rglob("*.*") if path.suffix in (".crt", ".key") and path.stem not in AUTHORITIES]
    own = [*(MANIFESTS / f"{name}.yaml" for name in pods.CONTROL_PLANE), *CONFIG.glob("*.conf")]
    for path in (*keys, *own, *KUBELET.glob("pki/*"), KUBELET / "config.yaml", APPLIED):
        path.unlink(missing_ok=True)
    UNFINISHED.touch()
    run("sync", UNFINISHED)
    if not (ETCD_DATA / "member").exists():
        return []
    aside = ETCD_DATA.rename(ETCD_DATA.with_name(time.strftime("etcd.old-%Y%m%dT%H%M%S")))
    return [f"the old data of etcd on {settings['node']} is in {aside}"]


def finish(settings: Settings) -> None:
    """Record that the node has joined, so that it survives a loss of power."""
    health.wait(settings)
    mark_applied(settings)
    run("sync", "--file-system", CONFIG, KUBELET)
    UNFINISHED.unlink(missing_ok=True)
    run("sync", UNFINISHED.parent)


def create(settings: Settings) -> dict[str, Any]:
    """Create a new cluster on this node."""
    notes = reset(settings)
    # The add-ons follow when all nodes have joined, or else both pods of CoreDNS would run here.
    kubeadm(init_documents(settings), "init", "--skip-token-print", "--skip-phases=addon")
    finish(settings)
    return {"notes": notes}


def revive(settings: Settings) -> list[str]:
    """Start the servers of a node that has only the data of etcd, as it has after a restore."""
    if not (is_control_plane(settings) and holds_data()) or (APPLIED.exists() and KUBELET_CONF.exists()):
        return []
    if not settings.get("dry"):
        run("systemctl", "stop", "kubelet")
        APPLIED.unlink(missing_ok=True)
        for path in KUBELET.glob("pki/kubelet-client*"):
            path.unlink()
        phases(settings, "certs all", "kubeconfig all", "etcd local", "control-plane all", "kubelet-start")
        health.wait(settings)
        retry(lambda: use_rotating_certificate(settings), API_SECONDS)
        finish(settings)
    return ["start the control plane from its data"]


def use_rotating_certificate(settings: Settings) -> None:
    """Let kubelet.conf refer to the certificate that kubelet renews. Raises RefusedError if there is none yet."""
    if not (KUBELET / "pki/kubelet-client-current.pem").exists():
        raise RefusedError("kubelet has no certificate yet")
    phases(settings, "kubelet-finalize all")


def prune(request: Settings) -> dict[str, Any]:
    """Remove what is left of the nodes in `empty`, and the members of etcd that the topology does not have."""
    if not (holds_data() or request["dry"]):  # another node runs the cluster
        ADMIN_CONF.unlink(missing_ok=True)
        phases(request, "certs etcd-healthcheck-client", "kubeconfig admin")
    kept = [node for node in request["control_plane"] if node not in request["empty"]]
    removed, voting = members.remove_others(request, kept)
    api, leaving = Api(request["endpoint"]), {*request["empty"], *kept} - {*voting}
    stale = sorted(leaving.intersection(retry(api.nodes, 0.0 if request["dry"] else health.START_SECONDS)))
    for node in () if request["dry"] else stale:
        retry(lambda node=node: api.call("DELETE", f"/api/v1/nodes/{node}"))  # type: ignore[misc]
    actions = [f"remove {name} from etcd" for name in removed] + [f"forget the former {node}" for node in stale]
    return {"actions": actions, "voting": voting}


def join(request: Settings) -> dict[str, Any]:
    """Join the cluster with `kubeconfig`, which has a short-lived `credential` of this node."""
    api = Api(request["endpoint"], credential=request["credential"].encode())
    running = retry(lambda: api.call("GET", "/version"), API_SECONDS)["gitVersion"]
    if numbers(running)[:2] < numbers(installed_version())[:2]:
        raise RefusedError(f"the cluster still runs {running}; repeat the command for all nodes")
    notes = reset(request)
    with tempfile.NamedTemporaryFile("w", dir="/run") as file:
        file.write(request["kubeconfig"])
        file.flush()
        own = document(
            "JoinConfiguration",
            discovery={"file": {"kubeConfigPath": file.name}},
            nodeRegistration=registration(request),
        )
        own["nodeRegistration"]["ignorePreflightErrors"].append(CA_CHECK)
        if is_control_plane(request):
            own["controlPlane"] = {"localAPIEndpoint": {"advertiseAddress": own_address(request)}}
        kubeadm([own], "join")
    finish(request)
    return {"notes": notes}


def register(settings: Settings) -> list[str]:
    """Restart kubelet if the cluster does not know this node, as after a restore, or does not hear from it.

    kubelet registers only when it starts. After a long outage, it also waits minutes before it starts a server.
    """
    certificate = KUBELET / "pki/kubelet-client-current.pem"
    try:
        api = Api(settings["endpoint"], credential=certificate.read_bytes())
        node = api.call("GET", f"/api/v1/nodes/{settings['node']}")
        if node and not any(
            row.get("reason") == "NodeStatusUnknown" for row in node["status"].get("conditions", ())
        ):
            return []
    except (OSError, RefusedError):  # later steps renew the certificate, or report the API
        return []
    if not settings["dry"]:
        run("systemctl", "restart", "kubelet")
    return ["restart kubelet, which the cluster has lost"]
