"""Report what this machine has of any Kubernetes. The argument is "member" if the topology lists the node."""

import base64
import json
import os
import re
import subprocess
import sys
from pathlib import Path

CONFIG, KUBECTL = Path("/etc/kubernetes"), "/opt/cluster-kubernetes/current/kubectl"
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
    name = json.loads(Path("/etc/cluster/kubernetes.json").read_text(encoding="utf-8"))["node"]
    question = [f"--kubeconfig={CONFIG}/kubelet.conf", "--request-timeout=10s", f"--raw=/api/v1/nodes/{name}"]
    answer = subprocess.run([KUBECTL, "get", *question], capture_output=True, check=False).stdout
    return bool(answer) and not json.loads(answer)["spec"].get("unschedulable")


def main() -> None:
    """Print the report as JSON."""
    runs = os.path.exists(KUBECTL) and os.path.lexists("/run/systemd/units/invocation:kubelet.service")
    report = {
        "authority": authority(),
        "others": [path for path in OTHER_KINDS if os.path.exists(path)],
        "votes": runs and (CONFIG / "manifests/etcd.yaml").exists(),
        "takes_pods": runs and sys.argv[1] != "member" and takes_pods(),
    }
    print(json.dumps(report))
