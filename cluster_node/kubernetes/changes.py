"""Give a running node another configuration or version. The role changes one node at a time."""

from collections.abc import Callable
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.kubernetes import health, members, pods, software
from cluster_node.kubernetes.api import Api
from cluster_node.kubernetes.kubeadm import (
    document,
    ignored_checks,
    images,
    is_applied,
    kubeadm,
    mark_applied,
    phases,
)
from cluster_node.kubernetes.tools import (
    APPLIED,
    CONFIG,
    KUBELET,
    MANIFESTS,
    PKI,
    Settings,
    installed_version,
    is_control_plane,
    run,
)
from cluster_node.kubernetes.versions import etcd_obstacle, kubernetes_obstacle
from cluster_node.kubernetes.waiting import retry

TRIAL_SECONDS, TRIAL_STARTS = 240.0, 3
MAY_BE_DOWN = "pending"  # in APPLIED during a change; the next run then continues, although this node is down


def refuse_unsafe_change(settings: Settings, version: str = "") -> None:
    """Raise RefusedError if another member of etcd is down, or if its next version is no safe step."""
    if not is_control_plane(settings):
        return
    wanted = images(settings, version)["etcd"].rpartition(":")[2]
    for running in retry(members.versions_of_all):
        if obstacle := etcd_obstacle(running, wanted):
            raise RefusedError(f"{obstacle}; choose another version with `kubernetes.sources.etcd_tag`")


def saved_files() -> dict[Path, bytes]:
    """Return the files that a change of the configuration replaces."""
    paths = (*MANIFESTS.glob("*.yaml"), *PKI.glob("apiserver.*"), *CONFIG.glob("*.conf"), KUBELET / "config.yaml")
    return {path: path.read_bytes() for path in paths if path.exists()}


def with_kubelet_stopped(
    settings: Settings, change: Callable[[], object], *, restart_all: bool = False, wait: bool = True
) -> None:
    """Change files, restart the servers whose manifests differ, and wait for them. Raises RefusedError."""
    before = saved_files()
    run("systemctl", "stop", "kubelet")
    try:
        change()
        after = saved_files()
        paths = {name: MANIFESTS / f"{name}.yaml" for name in pods.CONTROL_PLANE}
        pods.stop_control_plane(
            [name for name, path in paths.items() if restart_all or before.get(path) != after.get(path)]
        )
    finally:
        run("systemctl", "start", "kubelet")
    if wait:
        health.wait(settings, TRIAL_SECONDS, TRIAL_STARTS)


def configure(settings: Settings) -> list[str]:
    """Apply the configuration. If the node does not work with it, put the previous one back."""
    if is_applied(settings):
        return []
    if not settings["dry"]:
        previous_mark = APPLIED.read_text(encoding="utf-8") if APPLIED.exists() else ""
        if previous_mark != MAY_BE_DOWN:
            refuse_unsafe_change(settings)
        previous = saved_files()
        APPLIED.write_text(MAY_BE_DOWN, encoding="utf-8")
        try:
            with_kubelet_stopped(settings, lambda: write_servers(settings))
            restart_kubelet(settings)
            health.wait(settings, TRIAL_SECONDS)
        except RefusedError as error:
            with_kubelet_stopped(settings, lambda: [path.write_bytes(text) for path, text in previous.items()])
            APPLIED.write_text(previous_mark, encoding="utf-8")
            raise RefusedError(f"the previous configuration is back, because with the new one {error}") from error
        mark_applied(settings)
    return ["apply kubeadm's configuration"]


def restart_kubelet(settings: Settings) -> None:
    """Write kubelet's configuration, and restart it.

    kubeadm takes a worker's CA, which has no key, for an external one. So it gets a directory without any.
    """
    cluster, kubelet, proxy = settings["configuration"]
    x509 = {"x509": {"clientCAFile": str(PKI / "ca.crt")}}
    kubelet = {**kubelet, "authentication": {**x509, **kubelet.get("authentication", {})}}
    documents = [{**cluster, "certificatesDir": "/run/cluster-no-certificates"}, kubelet, proxy]
    phases({**settings, "configuration": documents}, "kubelet-start")


def write_servers(settings: Settings) -> None:
    """Write the manifests of the control plane, and a certificate with the API's current names."""
    if is_control_plane(settings):
        for path in PKI.glob("apiserver.*"):
            path.unlink()
        phases(settings, "certs apiserver", "etcd local", "control-plane all")


def upgrade(request: Settings) -> list[str]:
    """Upgrade this node to `version`. kubelet comes last, so the step is repeated if it was interrupted."""
    old, new = installed_version(), request["version"]
    if obstacle := kubernetes_obstacle(old, new):
        raise RefusedError(obstacle)
    if old == new or request["dry"]:
        return [] if old == new else [f"upgrade to {new}"]
    refuse_unsafe_change(request, new)
    if is_control_plane(request):
        # The API server hangs while kubeadm restarts its etcd. A load balancer then closes only the connections
        # that began after its last reload, and kubelets on older ones would count as lost. This ends them all.
        with_kubelet_stopped(request, lambda: pods.stop_control_plane([pods.API_SERVER]))
    # The job of kubeadm's own check has only 15 s. The node is verified afterwards instead.
    options = {"ignorePreflightErrors": ["CreateJob", *ignored_checks()]}
    if is_control_plane(request) and f"kubernetesVersion: v{new}\n" not in retry(lambda: shared_config(request)):
        first = {**options, "kubernetesVersion": f"v{new}", "forceUpgrade": True}
        kubeadm([document("UpgradeConfiguration", apply=first)], "upgrade", "apply", version=new)
    else:
        kubeadm([document("UpgradeConfiguration", node=options)], "upgrade", "node", version=new)
    run("systemctl", "stop", "kubelet")  # if the run ends here, the next one starts it
    software.select(new)
    run("systemctl", "start", "kubelet")
    health.wait(request)
    return [f"upgrade to {new}"]


def shared_config(settings: Settings) -> str:
    """Return the configuration that kubeadm keeps in the cluster."""
    stored = Api(settings["endpoint"]).call("GET", "/api/v1/namespaces/kube-system/configmaps/kubeadm-config")
    return str(stored["data"]["ClusterConfiguration"])
