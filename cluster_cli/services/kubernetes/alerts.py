"""Define the alerts about Kubernetes."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import NON_URGENT_FACTOR, Alert, urgent_seconds
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring

METRIC = "cluster_kubernetes"
LATE_SHARE = 0.07  # of a certificate's lifetime; by then, each kind should have been renewed


def alerts(topology: Topology, monitoring: Monitoring) -> Iterator[Alert]:
    """Yield the alerts about the control plane, the nodes and the certificates."""
    if not topology.kubernetes:
        return
    soon, ends = urgent_seconds(monitoring), f"{METRIC}_certificate_end_seconds"
    later = NON_URGENT_FACTOR * soon
    no_api = f'max({METRIC}_server_up{{server="kube-apiserver"}}) == 0'
    yield Alert("KubernetesApiDown", no_api, "critical", "no API server of Kubernetes is ready", soon)
    yield Alert(
        "KubernetesDnsDown", f"max({METRIC}_dns_pods) == 0", "critical", "no pod of CoreDNS is ready", soon
    )
    summary = "<server> does not work on <instance>"
    yield Alert("KubernetesServerDown", f"{METRIC}_server_up == 0", "warning", summary, later)
    not_ready = f"max by (node) ({METRIC}_node_ready) == 0"
    yield Alert("KubernetesNodeNotReady", not_ready, "warning", "<node> is not ready to run pods", later)
    yield Alert(
        "KubernetesCertificateEnding",
        f"{ends} - time() < {LATE_SHARE} * ({ends} - {METRIC}_certificate_start_seconds)",
        "warning",
        "the certificate <name> on <instance> was not renewed, and ends in <duration>",
        later,
    )
