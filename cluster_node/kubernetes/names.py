"""The names and files of a node's certificates. The control machine uses this module, too."""

from cluster_node.kubernetes.tools import CONFIG, KUBELET, PKI


def in_pki(*names: str) -> dict[str, str]:
    """Return the files of certificates in kubeadm's directory."""
    return {f"kubernetes-{name.replace('/', '-')}": f"{PKI}/{name}.crt" for name in names}


SERVER_FILES = {
    **in_pki("apiserver", "apiserver-kubelet-client", "apiserver-etcd-client", "front-proxy-client"),
    **in_pki("etcd/server", "etcd/peer", "etcd/healthcheck-client"),
    **{f"kubernetes-{name}": f"{CONFIG}/{name}.conf" for name in ("admin", "controller-manager", "scheduler")},
}
AUTHORITY_FILES = in_pki("ca", "etcd/ca", "front-proxy-ca")
KUBELET_CERTIFICATE = {"kubernetes-kubelet": f"{KUBELET}/pki/kubelet-client-current.pem"}  # of kubelet.conf
