"""Kubernetes is upgraded under a client, restored, and rebuilt from its backup."""

import json
import os
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from .support.command import cluster, start, wait_for
from .support.data_tier import only_in_drills
from .support.kubernetes import SECONDS, Kube, kubernetes_lab, watching

pytestmark = only_in_drills

CONTROL_PLANE, NEW = ["cp1", "cp2", "cp3"], "1.34.3"


@pytest.fixture(scope="module")
def kube(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Kube]:
    with kubernetes_lab(tmp_path_factory.mktemp("kube-recovery"), "kube-recovery", "") as lab:
        yield lab


def secret_value(kube: Kube) -> str:
    return kube.kubectl("-n", "orders", "get", "secret/key", "-ogo-template={{.data.value | base64decode}}")


def versions(kube: Kube) -> dict[str, str]:
    rows = json.loads(kube.kubectl("get", "nodes", "-ojson"))["items"]
    return {row["metadata"]["name"]: row["status"]["nodeInfo"]["kubeletVersion"] for row in rows}


def test_a_deleted_namespace_comes_back(kube: Kube) -> None:
    kube.kubectl("create", "namespace", "orders")
    kube.kubectl("-n", "orders", "create", "secret", "generic", "key", "--from-literal=value=kept")
    kube.run("backup", "run", "kubernetes")
    kube.run("backup", "verify", "kubernetes")
    kube.kubectl("delete", "namespace", "orders")
    kube.kubectl("create", "namespace", "later")
    assert "all objects of Kubernetes go back" in kube.run("restore", "kubernetes", "--to", "cluster", code=2).err
    assert "later" in kube.names("namespaces")
    print(kube.run("restore", "kubernetes", "--to", "cluster", "--yes").out)
    kube.settle()
    assert secret_value(kube) == "kept"
    assert "later" not in kube.names("namespaces")
    kube.stack.on("cp1", "grep -q /registry/namespaces/later /var/lib/cluster-kubernetes/etcd.*/before-restore.db")
    kube.run("restore", "kubernetes", "--delete-previous", "--yes")
    kube.run("verify")


def test_an_interrupted_upgrade_continues_while_the_shop_is_available(kube: Kube) -> None:
    def is_upgrading() -> bool:
        assert process.poll() is None, process.communicate()
        return any(kube.stack.on(node, "pgrep -a kubeadm | grep 'upgrade node'; true") for node in CONTROL_PLANE)

    kube.wait_for_shop()
    kube.edit("  through: edge\n", "  through: edge\n  sources: {etcd_tag: 3.6.5-0}\n")
    assert "is unsafe" in kube.run("upgrade", "--kubernetes", NEW, "--yes", code=2).err
    kube.edit("  sources: {etcd_tag: 3.6.5-0}\n", "")
    print(kube.run("upgrade", "--kubernetes", NEW, "--dry-run").err)
    with watching(kube.shop_probe()) as pages, watching(kube.api_probe()) as writes:
        process = start("upgrade", "--kubernetes", NEW, "--yes", "-C", kube.stack.folder)
        wait_for("the second node's upgrade", is_upgrading, SECONDS, every=3)
        wait_for("kubeadm to be in the middle of it", lambda: is_half_upgraded(kube), SECONDS, every=1)
        os.killpg(process.pid, signal.SIGKILL)
        print(process.communicate()[1])
        assert sorted(versions(kube).values()).count(f"v{NEW}") == 1
        wait_for(
            "the lock", lambda: cluster("plan", kube.stack.folder, "--only", "ssh_trust").code != 75, 300, every=5
        )
        print(kube.run("upgrade", "--kubernetes", NEW, "--yes").err)
    assert pages.problems == []
    assert writes.problems == []
    assert set(versions(kube).values()) == {f"v{NEW}"}
    images = kube.kubectl("-n", "kube-system", "get", "pods", "-ojsonpath={.items[*].spec.containers[*].image}")
    assert "v1.33" not in images
    kube.run("verify")
    kube.assert_up_changes_nothing()
    assert "cannot go back" in kube.run("upgrade", "--kubernetes", "1.33.4", code=2).err


def is_half_upgraded(kube: Kube) -> bool:
    """Return whether a node has the new API server, but still the old scheduler."""
    count = f"grep -l v{NEW} /etc/kubernetes/manifests/* | wc -l"
    return any(int(kube.stack.on(node, count)) in (1, 2) for node in CONTROL_PLANE)


def test_a_lost_control_plane_is_rebuilt_from_its_backup(kube: Kube) -> None:
    kube.run("backup", "run", "kubernetes")
    pods = kube.names("pods", "-n", "shop")
    for node in CONTROL_PLANE:
        kube.stack.lab.kill(node)
    kube.stack.lab.remove(CONTROL_PLANE, lambda *_: None)
    assert "cluster restore kubernetes" in kube.run("up", "--yes", code=1).err
    kube.run("restore", "kubernetes", "--to", "cluster", "--yes")
    kube.run("up", "--full")
    assert secret_value(kube) == "kept"
    assert kube.members("cp2") == CONTROL_PLANE
    assert kube.names("pods", "-n", "shop") == pods
    kube.wait_for_shop()
    kube.assert_up_changes_nothing()


def test_everything_is_rebuilt_from_the_repository_and_the_sheet(kube: Kube, tmp_path: Path) -> None:
    sheet, store, folder = tmp_path / "sheet", tmp_path / "store", kube.stack.folder
    kube.run("backup", "keys", "--print", "--write", sheet)
    source = f"kube-recovery-bak1:{kube.stack.workspace.host('bak1').vars['backup_store']}"
    subprocess.run(kube.stack.lab.engine.argv("cp", source, str(store)), check=True)
    assert cluster("down", folder, "--yes").code == 0
    folder.rename(tmp_path / "lost")
    done = cluster("up", folder, "--restore-from", store, "--recovery-sheet", sheet, timeout=SECONDS)
    assert done.code == 0, done
    assert secret_value(kube) == "kept"
    kube.wait_for_shop()
