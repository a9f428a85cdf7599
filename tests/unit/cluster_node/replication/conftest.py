"""A node whose settings and files are in the test's temporary directory."""

import json
from collections.abc import Callable
from pathlib import Path

import pytest

from cluster_node.replication import paths, service, settings
from tests.unit.cluster_node.replication.fake_server import Server

Node = Callable[..., Server]
SETTINGS = {
    "node": "db3",
    "port": 3306,
    "addresses": {"db1": "192.0.2.1", "db2": "192.0.2.2", "db3": "192.0.2.3"},
    "followers": ["192.0.2.7"],
    "certificate": "/etc/cluster/certificates/database",
    "authority": "/etc/cluster/certificates/ca.pem",
    "user": "cluster_replication",
    "passwords": ["new", "old"],
    "delay": 0,
}


@pytest.fixture
def node(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Node:
    """Return a function that puts a fake server on the node. Its keyword arguments override settings."""
    monkeypatch.setattr(settings, "SETTINGS_FILE", str(tmp_path / "replication.json"))
    for name in ("DATA", "HELD", "NO_REPLICATION", "RUN"):
        monkeypatch.setattr(paths, name, str(tmp_path / name.lower()))
    (tmp_path / "data").mkdir()

    def run(server: Server, engine: str = "mariadb", **overrides: object) -> Server:
        Path(settings.SETTINGS_FILE).write_text(json.dumps(SETTINGS | {"engine": engine} | overrides))
        monkeypatch.setattr(service, "connect", lambda *_, **__: server)
        return server

    return run
