"""Stop containers. They continue when kubelet and containerd stop."""

import re
import time
from collections.abc import Collection
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.kubernetes.tools import KUBELET, attempt, run

CTR = ("ctr", "--namespace=k8s.io")
API_SERVER = "kube-apiserver"
CONTROL_PLANE = (API_SERVER, "kube-controller-manager", "kube-scheduler", "etcd")
GRACE_SECONDS = 30.0


def running(*filters: str) -> set[str]:
    """Return the running containers that match one of containerd's filters."""
    rows = (line.split() for line in run(*CTR, "tasks", "list").splitlines()[1:])
    matching = run(*CTR, "containers", "list", "--quiet", *filters).split()
    return {row[0] for row in rows if row[-1] != "STOPPED"}.intersection(matching)


def named(container: str, namespace: str = "kube-system") -> str:
    """Return the filter for the containers with a name."""
    return f'labels."io.kubernetes.container.name"=={container},labels."io.kubernetes.pod.namespace"=={namespace}'


def stop(*filters: str) -> None:
    """Stop the containers that match a filter. Raises RefusedError unless they are gone. kubelet must not run."""
    for signal in ("SIGTERM", "SIGKILL"):
        deadline = time.monotonic() + GRACE_SECONDS
        for container in running(*filters):
            attempt(*CTR, "tasks", "kill", f"--signal={signal}", container)
        while time.monotonic() < deadline:
            if not running(*filters):
                return
            time.sleep(0.3)
    raise RefusedError(f"containers do not stop: {', '.join(running(*filters))}")


def stop_control_plane(names: Collection[str] = CONTROL_PLANE) -> None:
    """Stop these servers. The API server goes first, because it needs etcd to finish its requests."""
    if names and not {API_SERVER, "etcd"}.isdisjoint(names):
        stop(named(API_SERVER))
    if names:
        stop(*map(named, names))


def stop_all() -> None:
    """Stop all pods, and unmount their volumes."""
    stop_control_plane()
    stop('labels."io.cri-containerd.kind"==container')
    stop()
    mounts = re.findall(
        rf"^\S+ ({KUBELET}/pods/\S+)", Path("/proc/mounts").read_text(errors="replace"), re.MULTILINE
    )
    if mounts:
        attempt("umount", "--lazy", *reversed(mounts))
