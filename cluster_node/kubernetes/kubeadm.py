"""Run kubeadm with the node's configuration."""

import json
import tempfile
from typing import Any

from cluster_node.kubernetes.tools import (
    APPLIED,
    PROGRAMS,
    Settings,
    digest,
    in_container,
    installed_version,
    is_control_plane,
    own_address,
    run,
)

API_VERSION = "kubeadm.k8s.io/v1beta4"
TIMEOUTS = dict.fromkeys(
    ("controlPlaneComponentHealthCheck", "kubeletHealthCheck", "tlsBootstrap", "upgradeManifests"), "10m"
) | dict.fromkeys(("kubernetesAPICall", "etcdAPICall", "discovery"), "3m")


def ignored_checks() -> list[str]:
    """Return kubeadm's checks that may fail. In a container, these would judge its host."""
    return ["NumCPU", "SystemVerification"] if in_container() else []


def registration(settings: Settings) -> dict[str, Any]:
    """Return how this node registers."""
    return {
        "name": settings["node"],
        "criSocket": "unix:///run/containerd/containerd.sock",
        "taints": settings["nodes"][settings["node"]]["taints"],
        "kubeletExtraArgs": [{"name": "node-ip", "value": own_address(settings)}],
        "ignorePreflightErrors": ignored_checks(),
    }


def document(kind: str, **fields: object) -> dict[str, Any]:
    """Return one of kubeadm's own documents."""
    return {"apiVersion": API_VERSION, "kind": kind, "timeouts": TIMEOUTS, **fields}


def init_documents(settings: Settings, version: str = "") -> list[dict[str, Any]]:
    """Return the whole configuration, by default for the installed version."""
    cluster, *others = settings["configuration"]
    own = document(
        "InitConfiguration",
        localAPIEndpoint={"advertiseAddress": own_address(settings)},
        nodeRegistration=registration(settings),
        bootstrapTokens=[{"ttl": "1s"}],  # kubeadm insists on one; nodes join with a certificate instead
    )
    return [own, {**cluster, "kubernetesVersion": f"v{version or installed_version()}"}, *others]


def kubeadm(documents: list[dict[str, Any]], *args: str, version: str = "") -> str:
    """Run kubeadm with a configuration, and return its output. Raises RefusedError."""
    with tempfile.NamedTemporaryFile("w", dir="/run", suffix=".yaml") as file:
        file.write("\n---\n".join(map(json.dumps, documents)))
        file.flush()
        return run(PROGRAMS / f"v{version or installed_version()}/kubeadm", *args, f"--config={file.name}")


def phases(settings: Settings, *names: str) -> None:
    """Run phases of `kubeadm init`."""
    for name in names:
        kubeadm(init_documents(settings), "init", "phase", *name.split())


def images(settings: Settings, version: str = "") -> dict[str, str]:
    """Return the images of a version, by their short name."""
    names = kubeadm(init_documents(settings, version), "config", "images", "list", version=version).split()
    return {name.rpartition("/")[2].partition(":")[0]: name for name in names}


def wanted_digest(settings: Settings) -> str:
    """Return the digest of the part of the configuration that concerns this node."""
    cluster, kubelet, _ = settings["configuration"]
    return digest([kubelet, cluster if is_control_plane(settings) else None])


def mark_applied(settings: Settings) -> None:
    """Record that the node runs with its configuration."""
    APPLIED.write_text(wanted_digest(settings), encoding="utf-8")


def is_applied(settings: Settings) -> bool:
    """Return whether the node runs with its configuration."""
    return APPLIED.exists() and APPLIED.read_text(encoding="utf-8") == wanted_digest(settings)
