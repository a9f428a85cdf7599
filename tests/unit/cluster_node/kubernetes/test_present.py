"""What a node reports of the networks and volumes that it uses."""

import json
from pathlib import Path

import pytest

from cluster_node.kubernetes import existing

OWN = {"address": "10.0.0.11", "pods": "10.244.11.0/24", "taints": []}
SETTINGS = {"node": "a", "nodes": {"a": OWN}, "pods": "p", "services": "s", "builtin_network": True}
VOLUMES = {"cluster-shop-uploads": {"hostPath": {"path": "/srv/uploads"}}, "cluster-other": {}, "theirs": {}}


@pytest.mark.parametrize(
    ("logins", "endpoint", "volumes"),
    [
        ({"kubelet": "10.0.0.100:8443"}, "10.0.0.100:8443", {}),
        ({"kubelet": "10.0.0.11:6443"}, "", {}),
        (
            {"kubelet": "10.0.0.11:6443", "admin": "10.0.0.100:8443"},
            "10.0.0.100:8443",
            {"cluster-shop-uploads": "/srv/uploads"},
        ),
    ],
)
def test_the_endpoint_is_the_one_in_use(tmp_path: Path, monkeypatch, logins, endpoint, volumes) -> None:
    items = [{"metadata": {"name": name}, "spec": spec} for name, spec in VOLUMES.items()]
    (kubectl := tmp_path / "kubectl").write_text(f"#!/bin/sh\necho '{json.dumps({'items': items})}'\n")
    kubectl.chmod(0o755)
    (tmp_path / "settings").write_text(json.dumps(SETTINGS))
    for name, server in logins.items():
        (tmp_path / f"{name}.conf").write_text(f"clusters:\n- cluster:\n    server: https://{server}\n  name: k\n")
    for name, value in {"CONFIG": tmp_path, "KUBECTL": kubectl, "SETTINGS": tmp_path / "settings"}.items():
        monkeypatch.setattr(existing, name, value)
    found = existing.present()
    assert (found["endpoint"], found["volumes"], found["node_pods"]) == (endpoint, volumes, OWN["pods"])
