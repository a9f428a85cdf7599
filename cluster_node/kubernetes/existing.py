"""Report what this machine has of any Kubernetes. The argument is "member" if the topology lists the node."""

import base64
import json
import os
import re
import subprocess
import sys
from pathlib import Path

CONFIG, KUBECTL = Path("/etc/kubernetes"), "/opt/cluster-kubernetes/current/kubectl"
SETTINGS = Path("/etc/cluster/kubernetes.json")
OTHER_KINDS = ("/var/lib/rancher/k3s", "/var/lib/rancher/rke2", "/var/lib/k0s", "/var/snap/microk8s")


def authority() -> str:
    """Return the certificate of the CA whose cluster this machine belongs to; empty if there is none."""
    for path in (CONFIG / "kubelet.conf", CONFIG / "admin.conf"):
        if path.exists():
            found = re.search(r"certificate-authority-data: (\S+)", path.read_text(errors="replace"))
            return base64.b64decode(found[1]).decode(errors="replace") if found else str(path)
    return (CONFIG / "pki/ca.crt").read_text(errors="replace") if (CONFIG / "pki/ca.crt").exists() else ""


def takes_pods() -> bool:
    """Return whether the cluster says that this node is not drained."""
    name = json.loads(SETTINGS.read_text(encoding="utf-8"))["node"]
    question = [f"--kubeconfig={CONFIG}/kubelet.conf", "--request-timeout=10s", f"--raw=/api/v1/nodes/{name}"]
    answer = subprocess.run([KUBECTL, "get", *question], capture_output=True, check=False).stdout
    return bool(answer) and not json.loads(answer)["spec"].get("unschedulable")


def volume_paths() -> dict[str, str]:
    """Return the path of each PersistentVolume that `cluster` has made; none if the API does not answer."""
    question = [f"--kubeconfig={CONFIG}/admin.conf", "--request-timeout=5s", "--raw=/api/v1/persistentvolumes"]
    answer = subprocess.run([KUBECTL, "get", *question], capture_output=True, check=False).stdout
    specs = {row["metadata"]["name"]: row["spec"] for row in json.loads(answer or "{}").get("items", ())}
    own = {name: spec for name, spec in specs.items() if name.startswith("cluster-") and "hostPath" in spec}
    return {name: spec["hostPath"]["path"] for name, spec in own.items()}


def present() -> dict[str, object]:
    """Return what this node uses, as far as an edit of the topology could harm its pods."""
    settings, admin = json.loads(SETTINGS.read_text(encoding="utf-8")), CONFIG / "admin.conf"
    own = settings["nodes"][settings["node"]]
    # On the control plane, kubelet talks to its own node's server.
    login = (admin if admin.exists() else CONFIG / "kubelet.conf").read_text(errors="replace")
    endpoint = "".join(re.findall(r"server: https://(\S+)", login)[:1])
    return {
        **{key: settings[key] for key in ("pods", "services", "builtin_network")},
        "endpoint": "" if endpoint == f"{own['address']}:6443" else endpoint,
        "node_pods": own["pods"],
        "taints": own["taints"],
        "volumes": volume_paths() if admin.exists() else {},
    }


def main() -> None:
    """Print the report as JSON."""
    runs = os.path.exists(KUBECTL) and os.path.lexists("/run/systemd/units/invocation:kubelet.service")
    has_joined = SETTINGS.exists() and os.path.exists(KUBECTL) and (CONFIG / "kubelet.conf").exists()
    has_joined = has_joined and not os.path.exists("/var/lib/cluster-kubernetes/unfinished")
    report = {
        "authority": authority(),
        "others": [path for path in OTHER_KINDS if os.path.exists(path)],
        "votes": runs and (CONFIG / "manifests/etcd.yaml").exists(),
        "takes_pods": runs and sys.argv[1] != "member" and takes_pods(),
        "present": present() if has_joined and sys.argv[1] == "member" else None,
    }
    print(json.dumps(report))
