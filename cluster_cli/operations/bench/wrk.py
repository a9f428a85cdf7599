"""Generate load on an HTTP frontend with wrk. Two Lua scripts print wrk's results as JSON."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.operations.bench.generator import run_generator
from cluster_cli.operations.bench.load import Load
from cluster_cli.operations.bench.result import StickyResult
from cluster_cli.topology.fields import url_host

LOAD_SCRIPT, STICKY_SCRIPT = "load.lua", "sticky.lua"
TIMEOUT_SECONDS = 2  # a request that takes longer counts as failed; drills use the same limit
ERRORS = {
    "connect": "no connection",
    "read": "the connection was closed before the answer",
    "write": "the request could not be sent",
    "timeout": f"no answer within {TIMEOUT_SECONDS} s",
    "status": "the status was 400 or higher",
}


def run_load(url: str, host_header: str, host: Host | None, *, connections: int, seconds: int) -> Load:
    """Send requests for `seconds`. Each connection sends its next request as soon as it gets a response.

    Args:
        host_header: The value of the Host header.
        host: The node that sends the requests, or None for this machine.
    """
    args = wrk_command(LOAD_SCRIPT, url, host_header, threads=1, connections=connections, seconds=seconds)
    return parse_load(run_generator(args, script_files(LOAD_SCRIPT), host, seconds=seconds))


def run_sticky_test(
    url: str, host_header: str, cookie: str, host: Host | None, *, clients: int, seconds: int
) -> StickyResult:
    """Measure whether each client stays on one server if it returns haproxy's cookie, which names that server."""
    args = wrk_command(STICKY_SCRIPT, url, host_header, threads=clients, connections=clients, seconds=seconds)
    return parse_stickiness(
        run_generator([*args, "--", cookie], script_files(STICKY_SCRIPT), host, seconds=seconds)
    )


def wrk_command(
    file: str, url: str, host_header: str, *, threads: int, connections: int, seconds: int
) -> list[str]:
    """Return the wrk command that runs the Lua script `file`. `host_header` is the value of the Host header."""
    options = [f"-t{threads}", f"-c{connections}", f"-d{seconds}s", "--timeout", f"{TIMEOUT_SECONDS}s"]
    return ["wrk", *options, "-s", file, "-H", f"Host: {url_host(host_header)}", url]


def script_files(name: str) -> dict[str, str]:
    """Return a Lua script as {file name: content}, which is the format that the load generator expects."""
    return {name: Path(__file__).with_name(name).read_text(encoding="utf-8")}


def parse_load(output: str) -> Load:
    """Parse the output of load.lua. wrk counts only answered requests, so add the unanswered ones to its total."""
    result = next(json_lines(output))
    errors = {ERRORS[name]: count for name, count in result["errors"].items() if count}
    unanswered = sum(count for name, count in result["errors"].items() if name != "status")
    return Load(result["requests"] + unanswered, result["seconds"], result["latency"], errors)


def parse_stickiness(output: str) -> StickyResult:
    """Parse the output of sticky.lua."""
    rows = list(json_lines(output))
    return StickyResult(
        "cookie",
        clients=sum(bool(server) for server, _, _ in rows),
        requests=sum(sent for _, sent, _ in rows),
        moved=sum(moved for _, _, moved in rows),
    )


def json_lines(output: str) -> Iterator[Any]:
    """Yield each line of JSON in the output. Raises ClusterError if there is none."""
    rows = [line for line in output.splitlines() if line.startswith(("{", "["))]
    if not rows:
        raise ClusterError("wrk printed no result", why=output.strip().rpartition("\n")[2])
    yield from map(json.loads, rows)
