"""Kubernetes on existing machines, with programs from a web server, images from archives, and a share."""

import threading
from collections.abc import Iterator
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer

import pytest
import yaml

from cluster_cli.control.kubernetes.lab_software import ensure_software
from cluster_cli.services.kubernetes import lab
from cluster_cli.services.kubernetes.configuration import LAB_KUBELET, LAB_PROXY

from .conftest import Stack, lab_folder, running_lab
from .support.command import wait_for
from .support.data_tier import only_in_drills
from .support.kubernetes import VERSION, Kube

pytestmark = only_in_drills

NODES = ["m1", "m2"]
COMMON = {
    "network": {"subnet": "10.89.169.0/24"},
    "nodes": {"m[1:2]": {"address": "10.89.169.11", "release": "trixie"}, "s[1:3]": {"address": "10.89.169.21"}},
    "load_balancers": {"edge": {"nodes": ["m1"]}},
    "kubernetes": {"version": VERSION, "control_plane": ["m1"], "workers": {"m2": {}}, "through": "edge"},
}
WRITERS = f"""\
apiVersion: apps/v1
kind: DaemonSet
metadata: {{name: writer, namespace: shop}}
spec:
  selector: {{matchLabels: {{app: writer}}}}
  template:
    metadata: {{labels: {{app: writer}}}}
    spec:
      volumes: [{{name: files, persistentVolumeClaim: {{claimName: uploads}}}}]
      containers:
        - name: writer
          image: {lab.CHECK_IMAGE}
          command: [sh, -c, 'trap exit TERM; echo >/files/$NODE; sleep 1000000 & wait']
          env: [{{name: NODE, valueFrom: {{fieldRef: {{fieldPath: spec.nodeName}}}}}}]
          volumeMounts: [{{name: files, mountPath: /files}}]
"""


@pytest.fixture(scope="module")
def kube(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Kube]:
    """The machines are lab nodes that can run containers. They need the lab's settings, as the user's own."""
    software, folder = ensure_software(VERSION, print), lab_folder(tmp_path_factory.mktemp("kube-machines"))
    hosts = {**COMMON, "name": "kube-hosts", "provider": "podman"}
    own = (
        {"kind": "ClusterConfiguration", "dns": {"imageTag": lab.DNS_TAG}},
        {"kind": "KubeletConfiguration", **LAB_KUBELET},
        {"kind": "KubeProxyConfiguration", **LAB_PROXY},
    )
    with (
        ThreadingHTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=software)) as server,
        running_lab(tmp_path_factory.mktemp("kube-hosts"), yaml.safe_dump(hosts), "--only", "lab") as machines,
    ):
        threading.Thread(target=server.serve_forever, daemon=True).start()
        programs = software / f"v{VERSION}/bin/linux/amd64"
        sources = {
            "programs": f"http://127.0.0.1:{server.server_port}",
            "checksums": [path.read_text() for path in programs.glob("*.sha256")],
            "archives": str(software),
            "repository": lab.REPOSITORY,
            "etcd_tag": lab.ETCD_TAG,
            "check_image": lab.CHECK_IMAGE,
        }
        more = {"manifests": ["writers.yml"], "volumes": {"uploads": {"share": "uploads", "namespace": "shop"}}}
        topology = {
            **COMMON,
            "name": "kube-machines",
            "ssh": {"user": "admin", "key": str(machines.workspace.paths.operator_key)},
            "firewall": {"clients": ["10.89.169.1/32"], "operators": ["10.89.169.1/32"]},
            "shares": {"uploads": {"nodes": ["s[1:3]"], "mount": {"path": "/srv/uploads", "nodes": NODES}}},
            "kubernetes": {**COMMON["kubernetes"], **more, "sources": sources, "kubeadm": yaml.safe_dump_all(own)},
        }
        folder.mkdir(exist_ok=True)
        (folder / "topology.yml").write_text(yaml.safe_dump(topology))
        (folder / "writers.yml").write_text(WRITERS)
        stack = Stack(folder, machines.first)
        stack.lab = machines.lab
        yield Kube(stack)
        server.shutdown()


def test_a_machine_of_another_cluster_is_refused_and_plan_changes_nothing(kube: Kube) -> None:
    kube.stack.on("m2", "mkdir -p /etc/kubernetes/pki; echo theirs >/etc/kubernetes/pki/ca.crt")
    assert "m2 belongs to another cluster" in kube.run("up", "--yes", code=1).err
    kube.stack.on("m2", "test ! -e /var/lib/cluster/ledger.json; rm -r /etc/kubernetes")
    assert "create the cluster" in kube.run("plan", code=3).out
    kube.stack.on("m1", "test ! -e /opt/cluster-kubernetes -a ! -e /var/lib/cluster-kubernetes")


def test_a_pod_writes_to_the_share(kube: Kube) -> None:
    kube.run("up", "--yes")
    wait_for("the pod's file", lambda: kube.stack.on("m1", "ls /srv/uploads").split() == NODES[1:], 180, every=2)
    kube.assert_up_changes_nothing()


def test_a_single_control_plane_gets_its_previous_settings_back(kube: Kube) -> None:
    path = kube.stack.folder / "topology.yml"
    topology = yaml.safe_load(path.read_text())
    own = "{kind: ClusterConfiguration, apiServer: {extraArgs: [{name: no-such-option, value: 2h}]}}"
    topology["kubernetes"]["kubeadm"] += f"---\n{own}\n---\n{{kind: KubeletConfiguration, maxPods: 77}}\n"
    path.write_text(yaml.safe_dump(topology, width=1000))
    assert "the previous configuration is back" in kube.run("up", "--only", "kubernetes", code=1).err
    assert "shop" in kube.names("namespaces")
    kube.edit("no-such-option", "event-ttl")
    kube.run("up", "--only", "kubernetes")
    assert "--event-ttl=2h" in kube.stack.on("m1", "pgrep -a kube-apiserver")
    assert kube.kubectl("get", "nodes", "-ojsonpath={.items[*].status.capacity.pods}") == "77 77"


def test_down_stops_the_pods_and_a_later_up_finds_the_objects_again(kube: Kube) -> None:
    kube.kubectl("create", "namespace", "kept")
    done = kube.run("down", "--yes")
    assert "the objects of Kubernetes" in done.out + done.err
    for node in NODES:
        assert (
            kube.stack.on(node, "pgrep -l 'kube|etcd|catatonit|httpd|sleep|shim'; ip route | grep 10.244; true")
            == ""
        )
        kube.stack.on(node, "test ! -e /opt/cluster-kubernetes -a ! -e /etc/kubernetes")
    kube.run("up", "--yes")
    assert "kept" in kube.names("namespaces")
