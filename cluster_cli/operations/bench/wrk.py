"""wrk: load on an HTTP frontend. Two scripts in Lua print its results."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.operations.bench.generator import generate
from cluster_cli.operations.bench.load import Load
from cluster_cli.operations.bench.result import Sticky

LOAD, STICKY = "load.lua", "sticky.lua"
TIMEOUT_SECONDS = 2  # a request without an answer by then has failed; drills use the same limit
ERRORS = {
    "connect": "no connection",
    "read": "the connection was closed before the answer",
    "write": "the request could not be sent",
    "timeout": f"no answer within {TIMEOUT_SECONDS} s",
    "status": "the status was 400 or higher",
}


def load(url: str, name: str, host: Host | None, *, connections: int, seconds: int) -> Load:
    """Send requests for `seconds`. Each connection sends a request as soon as its previous one is answered.

    Args:
        name: The value of the Host header.
        host: The node that sends the requests, or None for this machine.
    """
    words = command(LOAD, url, name, threads=1, connections=connections, seconds=seconds)
    return measured(generate(words, script(LOAD), host, seconds=seconds))


def sticky(url: str, name: str, cookie: str, host: Host | None, *, clients: int, seconds: int) -> Sticky:
    """Return whether clients that keep a haproxy cookie stay with the server that it names."""
    words = command(STICKY, url, name, threads=clients, connections=clients, seconds=seconds)
    return stickiness(generate([*words, "--", cookie], script(STICKY), host, seconds=seconds))


def command(file: str, url: str, name: str, *, threads: int, connections: int, seconds: int) -> list[str]:
    """Return the wrk command that runs the Lua script `file`. `name` is the value of the Host header."""
    numbers = [f"-t{threads}", f"-c{connections}", f"-d{seconds}s", "--timeout", f"{TIMEOUT_SECONDS}s"]
    return ["wrk", *numbers, "-s", file, "-H", f"Host: {name}", url]


def script(name: str) -> dict[str, str]:
    """Return a script as a file for the load generator."""
    return {name: Path(__file__).with_name(name).read_text(encoding="utf-8")}


def measured(output: str) -> Load:
    """Parse the output of load.lua. wrk counts only answered requests, so the unanswered ones are added."""
    found = next(results(output))
    errors = {ERRORS[name]: count for name, count in found["errors"].items() if count}
    unanswered = sum(count for name, count in found["errors"].items() if name != "status")
    return Load(found["requests"] + unanswered, found["seconds"], found["latency"], errors)


def stickiness(output: str) -> Sticky:
    """Parse the output of sticky.lua."""
    rows = list(results(output))
    return Sticky(
        "cookie",
        clients=sum(bool(server) for server, _, _ in rows),
        requests=sum(asked for _, asked, _ in rows),
        moved=sum(moved for _, _, moved in rows),
    )


def results(output: str) -> Iterator[Any]:
    """Yield each line of JSON in the output. Raises ClusterError if there is none."""
    rows = [line for line in output.splitlines() if line.startswith(("{", "["))]
    if not rows:
        raise ClusterError("wrk printed no result", why=output.strip().rpartition("\n")[2])
    yield from map(json.loads, rows)
