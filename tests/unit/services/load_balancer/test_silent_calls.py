"""The client of a gRPC call can stay idle for longer than other clients before it is disconnected."""

from pathlib import Path

import pytest

from .role_files import block, render_files

TOPOLOGY = """
name: calls
provider: podman
nodes: {{lb1: {{}}, app1: {{}}}}
load_balancers:
  edge:
    engine: {engine}
    nodes: [lb1]
    frontends:
      web: {{bind: 443, tls: {{}}, backend: pages, routes: [{{paths: [/calls/], backend: calls}}]}}
      plain: {{bind: 80, backend: pages}}
    backends:
      pages: {{nodes: [app1], port: 3000}}
      calls: {{nodes: [app1], port: 3002, protocol: grpc, stream_timeout: 2h}}
"""


def files(folder: Path, engine: str) -> dict[str, str]:
    (folder / "topology.yml").write_text(TOPOLOGY.format(engine=engine))
    return render_files(folder / "topology.yml")


def test_haproxy_has_a_longer_client_timeout_on_grpc_frontends(tmp_path: Path) -> None:
    text = files(tmp_path, "haproxy")["haproxy.cfg"]
    assert "timeout client 7200000ms" in block(text, "frontend web")
    assert not any(line.startswith("timeout client") for line in block(text, "frontend plain"))


@pytest.mark.parametrize(("path", "waits"), [('~ "^/calls/"', True), ("/", False)])
def test_nginx_has_a_longer_client_timeout_on_grpc_locations(tmp_path: Path, path: str, waits: bool) -> None:
    location = block(files(tmp_path, "nginx")["nginx.conf"], f"location {path} {{")
    assert ("client_body_timeout 7200000ms;" in location) is waits
