"""A volume of Kubernetes and its objects return from the backups after the loss of all their nodes."""

# Needs: micromamba

import re
from collections.abc import Iterator

import pytest

from cluster_cli.services.kubernetes import lab

from .conftest import running_lab
from .support.command import wait_for
from .support.data_tier import only_in_drills
from .support.kubernetes import Kube

pytestmark = only_in_drills

TOPOLOGY = """\
name: e2e-kube-data
provider: podman
network: {subnet: 10.89.200.0/24}
nodes:
  kube: {release: trixie}
  s[1:3]: {}
  vault: {}
hardening: {enabled: false}
load_balancers:
  edge: {nodes: [kube]}
shares:
  uploads: {nodes: [s1, s2, s3], mount: {path: /srv/uploads, nodes: [kube]}}
backup: {nodes: [vault]}
kubernetes:
  version: 1.33.4
  control_plane: [kube]
  through: edge
  volumes: {uploads: {share: uploads}}
"""
CLIENT = f"""\
apiVersion: apps/v1
kind: StatefulSet
metadata: {{name: client}}
spec:
  selector: {{matchLabels: {{app: client}}}}
  template:
    metadata: {{labels: {{app: client}}}}
    spec:
      volumes: [{{name: files, persistentVolumeClaim: {{claimName: uploads}}}}]
      containers:
        - name: client
          image: {lab.CHECK_IMAGE}
          command: [sh, -c, 'trap exit TERM; sleep 1000000 & wait']
          volumeMounts: [{{name: files, mountPath: /files}}]
"""
WRITE = "mkdir -p own; busybox head -c 3000000 /dev/urandom >own/a; echo b >b; busybox chown -R 1234:99 own"
DESCRIBE = "busybox sha256sum own/a b && busybox stat -c '%n %u %g %a' own own/a b"
NODES = ["kube", "s1", "s2", "s3"]


@pytest.fixture(scope="module")
def kube(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Kube]:
    with running_lab(tmp_path_factory.mktemp("kube-data"), TOPOLOGY, "--no-verify") as stack:
        yield Kube(stack)


def in_pod(kube: Kube, command: str) -> str:
    """Run a command in the volume, as soon as the pod runs."""
    enter = ("exec", "client-0", "--", "sh", "-c")
    wait_for("the pod", lambda: kube.client("kubectl", *enter, "true").code == 0, 600, every=2)
    return kube.kubectl(*enter, f"cd /files && {command}")


@pytest.fixture(scope="module")
def written(kube: Kube) -> str:
    kube.kubectl("apply", "--filename=-", stdin=CLIENT)
    return in_pod(kube, f"{WRITE}; {DESCRIBE}")


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("path: /srv/uploads", "path: /srv/other", "its claim and its pods cannot follow"),
        ("  through: edge\n", "  through: edge\n  port: 8444\n", "moves the API"),
        ("  through: edge\n", "  through: edge\n  network: {pods: 10.245.0.0/16}\n", "running pods are cut off"),
    ],
)
def test_an_edit_that_pods_cannot_follow_is_refused(kube: Kube, old: str, new: str, message: str) -> None:
    kube.edit(old, new)
    try:
        assert message in " ".join(kube.run("up", "--yes", "--accept-loss", "all", code=1).err.split())
    finally:
        kube.edit(new, old)


def test_a_running_pod_sees_the_restored_files(kube: Kube, written: str) -> None:
    kube.run("backup", "run", "uploads")
    in_pod(kube, "busybox rm -r own; echo changed >b")
    kube.run("restore", "uploads", "--to", "cluster", "--yes")
    assert in_pod(kube, DESCRIBE) == written
    kube.run("restore", "uploads", "--delete-previous", "--yes")


def test_the_objects_and_the_volume_return_after_the_loss_of_all_nodes(kube: Kube, written: str) -> None:
    kube.run("backup", "run")
    for node in NODES:
        kube.stack.lab.kill(node)
    kube.stack.lab.remove(NODES, lambda *_: None)
    start, *restores = re.findall(r"(?m)^ +cluster ([^(\n]*)", kube.run("up", "--yes", code=6).err)
    assert "cluster restore kubernetes" in " ".join(kube.run(*start.split(), "--yes", code=1).err.split())
    for command in (*restores, "restore kubernetes --to cluster", "up --full"):
        kube.run(*command.split(), "--yes")
    assert in_pod(kube, DESCRIBE) == written
