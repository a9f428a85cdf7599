"""After `cluster adopt`, each request reaches the same server with the same headers, and gets the same response.

Each configuration in tests/e2e/adopted runs twice: as it is, and as the roles render it from the adopted topology.
The tests need no nodes.
"""

import re
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.unit.operations.adopt.test_adopt import adopt_machines, machine
from tests.unit.services.load_balancer.role_files import render_files

from .support.command import wait_for
from .support.local_balancers import Bench, Request, echo_servers, unpack_programs

CONFIGURATIONS = sorted((Path(__file__).parent / "adopted").iterdir())
PATHS = ("/", "/v2", "/v2x", "/v2/a%20b?a=1", "/V2", "/app", "/app?a=2", "/app/", "/apps", "/moved", "/v2/moved")
HEADERS = (
    {"Host": "api.example.com"},
    {"X-Forwarded-For": "192.0.2.7", "X-Forwarded-Proto": "https"},
    {"Host": "Shop.Example.com:8081", "Accept": "text/event-stream"},
)
# The pool behind this port uses several servers in turn. ROUND is a multiple of the sum of their weights.
POOL_PORT, ROUND = 8090, 15
ERROR_PAGE = "HTTP/1.0 403 Forbidden\r\nContent-Length: 6\r\n\r\nclosed"


@pytest.fixture(scope="module")
def programs(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return unpack_programs(tmp_path_factory.mktemp("programs"))


def requests_to(port: int) -> Iterator[Request]:
    """Yield the requests for one port."""
    if port == POOL_PORT:
        yield Request(port)
        return
    yield from (Request(port, path) for path in PATHS)
    yield from (Request(port, path, headers) for headers in HEADERS for path in ("/", "/v2"))
    yield from (Request(port, path, body=body) for body in (b"a=1", b"") for path in ("/", "/v2"))
    yield Request(port, "/", {"Transfer-Encoding": "chunked"}, b"3\r\na=1\r\n0\r\n\r\n")


def observe(bench: Bench, engine: str, text: str, ports: list[int], checks: int) -> dict[str, Any]:
    """Return the responses to all requests, and the health checks that the servers got."""
    for server in bench.servers:
        server.checks.clear()
    with bench.running(engine, text):
        seen: dict[str, Any] = {}
        for request in (request for port in ports for request in requests_to(port)):
            repeats = ROUND if request.port == POOL_PORT else 1
            seen[str(request)] = Counter(str(bench.send(request)) for _ in range(repeats))
        if engine == "nginx":
            seen["too large"] = [
                bench.send(Request(port, "/", {"Content-Length": "2000000"}, b""))[0] for port in ports
            ]
        wait_for(
            "health checks", lambda: sum(bool(item.checks) for item in bench.servers) >= checks, 60, every=0.05
        )
    return seen | {"checks": [sorted(server.checks) for server in bench.servers]}


@pytest.mark.parametrize("path", CONFIGURATIONS, ids=lambda path: path.stem)
def test_requests_are_the_same(
    path: Path, programs: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    engine, original = path.name.partition("-")[0], path.read_text()
    adopted = adopt_machines(monkeypatch, machine(11, keepalived="", **{"haproxy": "", engine: original}))
    assert not adopted.problems, adopted.text
    (tmp_path / "topology.yml").write_text(adopted.text)
    (rendered,) = render_files(tmp_path / "topology.yml").values()
    (tmp_path / "errors").mkdir()
    (tmp_path / "errors/closed.http").write_text(ERROR_PAGE)
    ports = sorted({int(port) for port in re.findall(r"(?:bind :|listen )(\d+)", original)})
    checks = original.count("option httpchk")
    with echo_servers() as servers:
        bench = Bench(programs, tmp_path, servers)
        before, after = (observe(bench, engine, text, ports, checks) for text in (original, rendered))
    assert "accept-encoding" in str(before), "no request reached a server"
    differences = [
        f"{key}\n  before: {before[key]}\n  after:  {after[key]}" for key in before if before[key] != after[key]
    ]
    assert not differences, "\n".join([*differences[:5], adopted.text])
