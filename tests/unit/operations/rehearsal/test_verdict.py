"""The verdict of a rehearsal, with a real client and a server on loopback in place of the twin."""

from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread
from types import SimpleNamespace

import pytest

from cluster_cli.contract.drills import web_client
from cluster_cli.operations.rehearsal import noticing
from cluster_cli.operations.rehearsal import rehearse as module
from cluster_cli.operations.rehearsal.applied import store_applied
from cluster_cli.operations.rehearsal.record import has_passed
from cluster_cli.render.workspace import Workspace

TOPOLOGY = """\
name: shop
network: {subnet: 10.0.0.0/24}
system: {release: trixie}
nodes: {n1: {address: 10.0.0.11}}
web: {shop: {nodes: [n1], port: 8080}}
"""
TRIED, UNTRIED = TOPOLOGY.replace("8080", "8081"), "firewall: {clients: [10.0.0.0/16]}\n"


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(self.server.status)
        self.end_headers()

    def log_message(self, *_):
        pass


@pytest.fixture
def rehearse(tmp_path, monkeypatch):
    """Yield a function that rehearses a topology. The server answers with `status` once that is applied."""
    for name in ("XDG_STATE_HOME", "XDG_CONFIG_HOME"):
        monkeypatch.setenv(name, str(tmp_path / name))
    for name in ("build_bundle", "supply_old", "destroy_nodes"):
        monkeypatch.setattr(module, name, lambda *_, **__: None)
    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    Thread(target=server.serve_forever, daemon=True).start()
    client = web_client("shop", "http", "127.0.0.1", server.server_port)
    monkeypatch.setattr(noticing, "all_clients", lambda _: [client])
    monkeypatch.setattr(noticing, "USUAL_SECONDS", 0)
    monkeypatch.setattr(noticing, "QUIET_SECONDS", 2)
    (path := tmp_path / "topology.yml").write_text(TOPOLOGY)
    store_applied(workspace := Workspace.open(path))

    def run(text, status=200):
        statuses = iter((200, status))

        def apply(_):
            server.status = next(statuses)
            return SimpleNamespace(code=0)

        monkeypatch.setattr(module, "apply_to_twin", apply)
        path.write_text(text)
        document = module.rehearse(module.Rehearsal(cluster=path, outage=60_000))
        assert has_passed(workspace.paths.state, document["version"]) == document["passed"]
        return document

    yield run
    server.shutdown()
    server.server_close()


@pytest.mark.parametrize(
    ("text", "change", "passed"),
    [
        (TRIED, "reproduced", True),
        (TOPOLOGY + "# a comment\n", "none", True),
        (TOPOLOGY + UNTRIED, "not_reproduced", False),
        (TRIED + UNTRIED, "partly_reproduced", False),
    ],
    ids=["tried", "comment", "untried", "both"],
)
def test_only_a_change_that_was_tried_in_full_passes(rehearse, text, change, passed):
    document = rehearse(text)
    assert (document["change"], document["passed"]) == (change, passed), document["reasons"]


def test_a_server_that_begins_to_deny_requests_fails_it(rehearse):
    document = rehearse(TRIED, status=403)
    assert "status 403 instead of 200 after the change" in document["reasons"][0]
    assert document["clients"][0]["failed"] > 0
