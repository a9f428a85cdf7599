"""The first `up` of Kubernetes, against a shell script with the same kubeadm commands and settings."""

import json
import shlex
import subprocess
import time
from pathlib import Path

from cluster_cli.control.kubernetes.lab_software import ensure_software
from cluster_cli.nodes import ssh
from tests.figures import report

from .conftest import running_lab
from .support.data_tier import only_in_drills
from .support.kubernetes import SECONDS, VERSION

pytestmark = only_in_drills

TOPOLOGY = f"""
name: kube-speed
provider: podman
lab: {{release: trixie}}
network: {{subnet: 10.89.170.0/24}}
nodes: {{n1: {{}}, n2: {{}}, n3: {{}}, n4: {{}}}}
load_balancers:
  edge: {{nodes: [n1, n2], virtual_ips: [{{address: 10.89.170.100}}]}}
kubernetes: {{version: {VERSION}, control_plane: [n1, n2, n3], workers: {{n4: {{}}}}, through: edge}}
"""
# The script starts with these stages done and these files written, so their time counts only for `up`.
STAGES = ("base", "firewall", "load_balancer", "keepalived")
FILES = "etc/containerd/config.toml etc/systemd/system/kubelet.service etc/cni etc/kubernetes/pki/encryption.json"
SCRIPT = """
prepare() {
  on $1 'DEBIAN_FRONTEND=noninteractive apt-get -qy --no-install-recommends install containerd \\
    containernetworking-plugins iptables kmod'
  on $1 'tar -x -C / && systemctl daemon-reload && systemctl restart containerd' <$1.tar
  tar -c -C "$SOFTWARE/v$VERSION/bin/linux/amd64" . | on $1 'mkdir -p /opt/cluster-kubernetes/current &&
    cd /opt/cluster-kubernetes/current && tar -x && ln -s $PWD/kubeadm $PWD/kubelet $PWD/kubectl /usr/local/bin'
  kinds=$([ $1 = n4 ] && echo . || echo . control-plane)
  for kind in $kinds; do for file in "$SOFTWARE"/{.,v$VERSION}/$kind/*.tar; do
    on $1 'ctr -n k8s.io images import -' <"$file"
  done; done
  on $1 'sysctl net.ipv4.ip_forward=1; ip route add unreachable 10.244.0.0/16; ip route add 10.96.0.0/16 dev eth0'
}
for node in n1 n2 n3 n4; do prepare $node & jobs="${jobs-} $!"; done
for job in $jobs; do wait $job; done
ignore=--ignore-preflight-errors=NumCPU,SystemVerification
on n1 "cat >/root/init.yml && kubeadm init --config /root/init.yml --upload-certs $ignore" <init.yml
join="$(on n1 'kubeadm token create --print-join-command') $ignore"
on n4 "$join" & worker=$!
for node in n2 n3; do on $node "$join --control-plane --certificate-key $KEY"; done
wait $worker
on n1 'kubectl --kubeconfig /etc/kubernetes/admin.conf wait --for=condition=Ready --timeout=10m nodes --all'
"""


def test_the_first_up_against_a_script(tmp_path: Path) -> None:
    software, key = ensure_software(VERSION, print), "ab" * 32
    with running_lab(tmp_path / "lab", TOPOLOGY) as stack:
        first = stack.first
        for host in stack.workspace.inventory.hosts:
            command = [*ssh.argv(host), f"sudo tar -c --ignore-failed-read -C / {FILES}"]
            (tmp_path / f"{host.name}.tar").write_bytes(
                subprocess.run(command, capture_output=True, check=True).stdout
            )
    only = [f"--only={stage}" for stage in STAGES]
    with running_lab(tmp_path / "lab", TOPOLOGY, *only, "--no-verify") as stack:
        hosts = stack.workspace.inventory.hosts
        cluster, *others = hosts[0].vars["kubernetes_configuration"]
        own = {"apiVersion": cluster["apiVersion"], "kind": "InitConfiguration", "certificateKey": key}
        documents = (own, cluster | {"kubernetesVersion": f"v{VERSION}"}, *others)
        (tmp_path / "init.yml").write_text("\n---\n".join(map(json.dumps, documents)))
        cases = "".join(f'{host.name}) {shlex.join(ssh.argv(host))} "sudo sh -c ${{2@Q}}" ;; ' for host in hosts)
        script = f"on() {{ case $1 in {cases}esac; }}\nSOFTWARE={software} VERSION={VERSION} KEY={key}\n{SCRIPT}"
        start = time.monotonic()
        done = subprocess.run(
            ["bash", "-euc", script], cwd=tmp_path, capture_output=True, text=True, timeout=SECONDS, check=False
        )
        seconds = time.monotonic() - start
        assert done.returncode == 0, done.stderr[-3000:]
    stages = {stage["name"]: stage["seconds"] for stage in first.json["stages"]}
    print(stages)
    report("Kubernetes by a script", seconds, "s")
    report("first `up` of Kubernetes", first.seconds, "s")
    report("first `up` of Kubernetes against the script", first.seconds / seconds, "times", aim=1.5)
