"""What `up` waits for after it has applied the cluster's own objects."""

from types import SimpleNamespace

import pytest

from cluster_node.kubernetes import objects


def status(ready):
    return {"conditions": [{"type": "Ready", "status": str(ready)}]}


def pod(label, ready=True, **metadata):
    metadata["labels"] = {"k8s-app": label}
    return {"metadata": metadata, "spec": {"nodeName": "worker1"}, "status": status(ready)}


@pytest.mark.parametrize(
    ("ingress", "left"),
    [
        ([pod("ingress")], []),
        ([], ["pod ingress on worker1"]),
        ([pod("ingress"), pod("ingress", ready=False)], ["pod ingress on worker1"]),
        ([pod("ingress", ready=False, deletionTimestamp="now"), pod("ingress")], []),
    ],
    ids=["ready", "missing", "the successor is not ready", "the old pod is stopping"],
)
def test_an_old_ingress_pod_does_not_stand_in_for_its_successor(monkeypatch, ingress, left):
    pods = [pod("kube-proxy"), pod("check"), pod("kube-dns"), *ingress]
    api = SimpleNamespace(nodes=lambda: {"worker1": {"status": status(True)}}, items=lambda _: pods)
    monkeypatch.setattr(objects, "Api", lambda _: api)
    assert list(objects.unready({"endpoint": "", "present": ["worker1"], "ingress_nodes": ["worker1"]})) == left
