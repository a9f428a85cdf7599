"""List and renew the certificates of this node."""

import re
import time
from calendar import timegm
from collections.abc import Iterator
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import write_atomically
from cluster_node.kubernetes import health, members
from cluster_node.kubernetes.api import embedded
from cluster_node.kubernetes.changes import with_kubelet_stopped
from cluster_node.kubernetes.joining import BOOTSTRAP_CONF
from cluster_node.kubernetes.kubeadm import init_documents, kubeadm
from cluster_node.kubernetes.names import AUTHORITY_FILES, KUBELET_CERTIFICATE, SERVER_FILES
from cluster_node.kubernetes.tools import KUBELET, KUBELET_CONF, STATE, Settings, is_control_plane, run
from cluster_node.kubernetes.waiting import retry

RENEWING = STATE / "renewing"  # exists until the servers have loaded their new certificates
SERVER_SHARE = 1 / 3  # of the lifetime; with less left, a certificate is due
URGENT_SHARE = 1 / 12  # with less left, a renewal no longer waits for a node that is down
KUBELET_SHARE = 0.08  # kubelet renews its own before a tenth is left, unless it was off at that time


def files(settings: Settings) -> dict[str, str]:
    """Return the file of each certificate, by its name."""
    return {**KUBELET_CERTIFICATE, **({**SERVER_FILES, **AUTHORITY_FILES} if is_control_plane(settings) else {})}


def read(path: str) -> str:
    """Return the certificate in a PEM file or in a kubeconfig, without any key; empty if there is none."""
    text = Path(path).read_text(encoding="utf-8") if Path(path).exists() else ""
    text = embedded(text, "client-certificate-data").decode() or text
    match = re.search(r"-----BEGIN CERTIFICATE.*?END CERTIFICATE-----\n", text, re.DOTALL)
    return match[0] if match else ""


def validity(path: str) -> tuple[float, float]:
    """Return when a certificate begins and ends. A missing one has ended long ago."""
    from cryptography import x509  # noqa: PLC0415, a dry run comes before its installation

    if not (text := read(path)):
        return 0.0, 1.0
    found = x509.load_pem_x509_certificate(text.encode())
    begins, ends = (
        getattr(found, f"not_valid_{side}_utc", None) or getattr(found, f"not_valid_{side}")
        for side in ("before", "after")
    )
    return timegm(begins.utctimetuple()), timegm(ends.utctimetuple())


def due(paths: dict[str, str], share: float) -> Iterator[str]:
    """Yield the certificates that have less than this share of their lifetime left."""
    for name, path in paths.items():
        begins, ends = validity(path)
        if ends - time.time() < share * (ends - begins):
            yield name


def wait_for_other_nodes() -> None:
    """Wait until all members of etcd work. Raises RefusedError if they do not, unless time is running out."""
    try:
        retry(members.versions_of_all)
    except RefusedError:
        if not any(due(SERVER_FILES, URGENT_SHARE)):
            raise


def renew_servers(settings: Settings) -> list[str]:
    """Renew all certificates of the control plane on this node if one is due, or is named in `renew`."""
    if not is_control_plane(settings):
        return []
    is_asked = not SERVER_FILES.keys().isdisjoint(settings.get("renew", ()))
    if not (is_asked or RENEWING.exists() or any(due(SERVER_FILES, SERVER_SHARE))):
        return []
    if not settings.get("dry"):
        # With expired certificates, nothing is left to protect, and no other node would answer.
        has_expired = any(due(SERVER_FILES, 0))
        if not (has_expired or RENEWING.exists()):
            wait_for_other_nodes()
        RENEWING.touch()
        kubeadm(init_documents(settings), "certs", "renew", "all")
        with_kubelet_stopped(settings, lambda: None, restart_all=True, wait=not has_expired)
        RENEWING.unlink()
    return ["renew the certificates of the control plane"]


def renew_expired(settings: Settings) -> list[str]:
    """Renew the certificates if one has expired. All nodes do that at once, because etcd needs a majority."""
    return renew_servers(settings) if is_control_plane(settings) and any(due(SERVER_FILES, 0)) else []


def renew_kubelet(request: Settings) -> list[str]:
    """Let kubelet ask for a new certificate, with the short-lived one in `kubeconfig`."""
    is_asked = not KUBELET_CERTIFICATE.keys().isdisjoint(request["renew"])
    if not (is_asked or any(due(KUBELET_CERTIFICATE, KUBELET_SHARE))):
        return []
    if not request["dry"]:
        run("systemctl", "stop", "kubelet")
        write_atomically(BOOTSTRAP_CONF, request["kubeconfig"], 0o600)
        for path in (*KUBELET.glob("pki/*"), KUBELET_CONF):
            path.unlink(missing_ok=True)
        run("systemctl", "start", "kubelet")
        retry(lambda: run("test", "-e", *KUBELET_CERTIFICATE.values()), health.START_SECONDS)
        BOOTSTRAP_CONF.unlink()
        health.wait(request)
    return ["renew the certificate of kubelet.conf"]
