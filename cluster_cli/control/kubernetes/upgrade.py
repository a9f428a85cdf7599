"""Upgrade Kubernetes by one minor version at most, and the control plane first."""

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.document import Document
from cluster_cli.control.hooks import OwnVersion
from cluster_cli.control.kubernetes.kubeconfig import kubernetes_of
from cluster_cli.services.kubernetes.configuration import etcd_tag
from cluster_cli.services.kubernetes.status import STATUS, KubernetesRow
from cluster_cli.topology.model import Topology
from cluster_node.kubernetes.versions import SAFE_ETCD, default_etcd, etcd_obstacle, kubernetes_obstacle

SAFE_TAG = f"{'.'.join(map(str, SAFE_ETCD))}-0"


def refuse_unsafe_step(row: KubernetesRow, version: str, etcd: str) -> None:
    """Raise ClusterError unless every node is known, and can go to these versions of Kubernetes and etcd."""
    if silent := [node for node, state in row["nodes"].items() if not state["version"]]:
        hint = "see: cluster status; remove or replace a node that is lost"
        raise ClusterError(
            f"the version of {', '.join(silent)} is not known", why="nothing was changed", hint=hint
        )
    for node, state in row["nodes"].items():
        if reason := kubernetes_obstacle(str(state["version"]), version):
            raise ClusterError(
                f"{node} cannot get {version}", why=reason, hint="name another version", code=Exit.USAGE
            )
    for running in (server["etcd_version"] for server in row["control_plane"].values()):
        if running and (reason := etcd_obstacle(running, etcd)):
            raise ClusterError(
                f"Kubernetes {version} would change etcd in a way that can damage it",
                why=f"{reason}; nothing was changed",
                hint=f"set `kubernetes.sources.etcd_tag` to {SAFE_TAG} or a later 3.5, and run `cluster up`; "
                "then remove the field, and repeat this command",
                code=Exit.USAGE,
            )


def running(wanted: Topology, document: Document) -> dict[str, str]:
    """Return the version of each node. Raises ClusterError if they cannot go to the wanted one."""
    assert wanted.kubernetes
    row, version = STATUS.of(document), wanted.kubernetes.version
    refuse_unsafe_step(row, version, etcd_tag(wanted, wanted.kubernetes) or default_etcd(version))
    return {node: str(state["version"]) for node, state in row["nodes"].items()}


VERSION = OwnVersion(
    "Kubernetes",
    "1.34.3",
    lambda workspace: kubernetes_of(workspace).control_plane,
    running,
    {"kubernetes_upgrade": True},
)
