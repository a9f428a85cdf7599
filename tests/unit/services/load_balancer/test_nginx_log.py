"""nginx logs only requests that failed. A WebSocket ends with status 101, which is not a failure."""

import re
from pathlib import Path

from .role_files import block, render_files

TOPOLOGY = """
name: sockets
provider: podman
nodes: {lb1: {}, app1: {}}
load_balancers:
  edge:
    engine: nginx
    nodes: [lb1]
    frontends: {web: {bind: 80, backend: app}}
    backends: {app: {nodes: [app1], port: 3000}}
"""


def test_only_failed_requests_are_logged(tmp_path: Path) -> None:
    (tmp_path / "topology.yml").write_text(TOPOLOGY)
    rows = block(render_files(tmp_path / "topology.yml")["nginx.conf"], "map $status $is_error {")
    not_logged = re.compile(next(row for row in rows if row.endswith(" 0;")).removeprefix("~").removesuffix(" 0;"))
    statuses = ("101", "200", "304", "404", "499", "502")
    assert [status for status in statuses if not not_logged.search(status)] == ["404", "499", "502"]
