"""Build kubeadm's configuration, with the user's own documents merged in. The node adds its name and version."""

import json
from collections.abc import Iterator
from typing import Any

from ruamel.yaml import YAML
from ruamel.yaml.error import YAMLError

from cluster_cli.services.kubernetes import lab
from cluster_cli.services.kubernetes.network import endpoint
from cluster_cli.topology.kubernetes import Kubernetes
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import virtual_names
from cluster_node.kubernetes.tools import ETCD_DATA, PKI

Document = dict[str, Any]
KINDS = {
    "ClusterConfiguration": "kubeadm.k8s.io/v1beta4",
    "KubeletConfiguration": "kubelet.config.k8s.io/v1beta1",
    "KubeProxyConfiguration": "kubeproxy.config.k8s.io/v1alpha1",
}
# What the user's documents must not set, and the field that does it instead.
RESERVED = {
    "kubernetesVersion": "version",
    "controlPlaneEndpoint": "through",
    "imageRepository": "sources.repository",
    "networking": "network",
    "etcd.local.imageTag": "sources.etcd_tag",
    **dict.fromkeys(("certificatesDir", "etcd.external", "etcd.local.dataDir", "staticPodPath"), ""),
}
API_ARGUMENTS = {
    "encryption-provider-config": f"{PKI}/encryption.json",
    # A server that stops first tells the load balancer, and then ends its watches, which would hold it up.
    "shutdown-delay-duration": "4s",
    "shutdown-watch-termination-grace-period": "2s",
}
# A lab node sees the host's disk and resolver, and cannot change the size of the kernel's connection table.
LAB_KUBELET: Document = {
    "resolvConf": "",
    "imageGCHighThresholdPercent": 100,
    "evictionHard": {"nodefs.available": "1%", "imagefs.available": "1%", "nodefs.inodesFree": "1%"},
}
LAB_PROXY: Document = {"conntrack": {"maxPerCore": 0}}
# The lab's CoreDNS is too old for kubeadm's file. It asks no outside server.
LAB_COREFILE = """\
.:53 {
    errors
    health {
        lameduck 5s
    }
    ready
    kubernetes cluster.local in-addr.arpa ip6.arpa {
        pods insecure
        ttl 5
    }
    reload
}
"""


def builds_software(topology: Topology, kubernetes: Kubernetes) -> bool:
    """Return whether the programs and images are those that a lab builds."""
    return topology.traits.builds_images and not kubernetes.sources.programs


def etcd_tag(topology: Topology, kubernetes: Kubernetes) -> str:
    """Return the tag of etcd's image; empty if kubeadm chooses it."""
    return kubernetes.sources.etcd_tag or (lab.ETCD_TAG if builds_software(topology, kubernetes) else "")


def own_documents(text: str) -> list[Document]:
    """Return the user's documents. Raises ValueError if they are not YAML maps."""
    try:
        loaded = [row for row in YAML(typ="safe", pure=True).load_all(text) if row is not None]
        documents: list[Document] = json.loads(json.dumps(loaded, default=str))
    except (YAMLError, TypeError, RecursionError) as error:
        raise ValueError(getattr(error, "problem", None) or "it is not plain YAML") from None
    if not all(isinstance(row, dict) for row in documents):
        raise ValueError("each document must be a map")
    return documents


def key_paths(document: Document, prefix: str = "") -> Iterator[str]:
    """Yield the keys of a document at all depths, joined by dots."""
    for key, value in document.items():
        yield prefix + key
        yield from key_paths(value, f"{prefix}{key}.") if isinstance(value, dict) else ()


def merged(base: Any, own: Any) -> Any:
    """Return a value with the user's merged in."""
    if isinstance(base, dict) and isinstance(own, dict):
        return base | {key: merged(base.get(key), value) for key, value in own.items()}
    return [*base, *own] if isinstance(base, list) and isinstance(own, list) else own


def arguments(values: dict[str, str]) -> Document:
    """Return the options of a server in kubeadm's form."""
    return {"extraArgs": [{"name": name, "value": value} for name, value in values.items()]}


def cluster_document(topology: Topology, kubernetes: Kubernetes) -> Document:
    """Return the settings of the control plane."""
    is_built, network, tag = (
        builds_software(topology, kubernetes),
        kubernetes.network,
        etcd_tag(topology, kubernetes),
    )
    repository = kubernetes.sources.repository or (lab.REPOSITORY if is_built else "")
    balancer = topology.load_balancers[kubernetes.through]
    names, addresses = virtual_names(topology, balancer)
    return {
        "clusterName": topology.name,
        "controlPlaneEndpoint": endpoint(topology, kubernetes),
        "networking": {"podSubnet": str(network.pods), "serviceSubnet": str(network.services)},
        "encryptionAlgorithm": "ECDSA-P256",
        **({"imageRepository": repository} if repository else {}),
        "apiServer": {"certSANs": [*names, *addresses, *kubernetes.names], **arguments(API_ARGUMENTS)},
        "controllerManager": arguments({"allocate-node-cidrs": "false"} if network.plugin == "builtin" else {}),
        "etcd": {"local": {"dataDir": str(ETCD_DATA), **({"imageTag": tag} if tag else {})}},
        **({"dns": {"imageTag": lab.DNS_TAG}} if is_built else {}),
    }


def configuration(topology: Topology, kubernetes: Kubernetes) -> list[Document]:
    """Return the documents for the cluster, kubelet and kube-proxy."""
    in_lab = topology.traits.builds_images
    bodies: tuple[Document, ...] = (
        cluster_document(topology, kubernetes),
        {"cgroupDriver": "systemd", "failSwapOn": False, "failCgroupV1": False, **(LAB_KUBELET if in_lab else {})},
        {"mode": "iptables", "iptables": {"localhostNodePorts": False}, **(LAB_PROXY if in_lab else {})},
    )
    documents = {
        kind: {"apiVersion": version, "kind": kind, **body}
        for (kind, version), body in zip(KINDS.items(), bodies, strict=True)
    }
    for own in own_documents(kubernetes.kubeadm or ""):
        documents[own["kind"]] = merged(documents[own["kind"]], own)
    return list(documents.values())
