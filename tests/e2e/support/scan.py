"""Port scans in a lab, from a node or from an unused address."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from ipaddress import IPv4Address

from cluster_cli.render.cluster import cluster_of
from cluster_cli.topology.model import Topology

from ..conftest import Stack

EVERY_TCP_PORT = range(1, 65536)
SOME_UDP_PORTS = (53, 67, 68, 111, 123, 137, 161, 323, 500, 514, 546, 694, 1900, 5353, 5405, 8404)
# The scanner needs only Python. The firewall drops blocked packets silently. So a refused connection means that
# the firewall allows the port, although no program listens on it.
PROGRAM = """
import errno, json, select, socket, sys, time
target, protocol, ports = json.load(sys.stdin)
NTP = bytes([0x1B]) + bytes(47)

def answers(chunk, seconds):
    found, waiting, poll = set(), {}, select.epoll()
    for port in chunk:
        kind = socket.SOCK_STREAM if protocol == "tcp" else socket.SOCK_DGRAM
        call = socket.socket(socket.AF_INET, kind | socket.SOCK_NONBLOCK)
        call.connect_ex((target, port))
        if protocol == "udp":
            call.send(NTP)
        waiting[call.fileno()] = (call, port)
        poll.register(call, select.EPOLLOUT if protocol == "tcp" else select.EPOLLIN)
    end = time.monotonic() + seconds
    while waiting and time.monotonic() < end:
        for number, _ in poll.poll(max(0, end - time.monotonic())):
            call, port = waiting.pop(number)
            if call.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) in (0, errno.ECONNREFUSED):
                found.add(port)
            poll.unregister(call)
            call.close()
    for call, _ in waiting.values():
        call.close()
    return found

found = set()
for start in range(0, len(ports), 16000):  # a node may have 20,000 open files
    found |= answers(ports[start:start + 16000], 1.0)
print(json.dumps(sorted(found)))
"""


@dataclass(frozen=True)
class Scanner:
    """The source of a scan. `node` is the name of its container, without the lab's name."""

    address: IPv4Address
    node: str


@contextmanager
def outside_scanner(stack: Stack, address: IPv4Address) -> Iterator[Scanner]:
    """Run a container that is not a node, at an unused address of the lab.

    The container runs until it is removed, because podman 4.3 can hang for 20 s at the end of `podman run --rm`.
    """
    engine, name = stack.lab.engine, f"{stack.lab.name}-outsider"
    any_node = f"{stack.lab.name}-{next(iter(stack.workspace.topology.nodes))}"
    template = "{{.Image}} {{range $name, $_ := .NetworkSettings.Networks}}{{$name}} {{end}}"
    image, network, *_ = engine.run("inspect", "--format", template, any_node).split()
    flags = ["--detach", "--replace", "--name", name, "--network", network, "--ip", str(address)]
    try:
        engine.run("run", *flags, *engine.node_flags(), image, "sleep", "infinity")
        yield Scanner(address, "outsider")
    finally:
        engine.remove([name])


def open_ports(
    stack: Stack, scanner: Scanner, target: str, protocol: str, ports: "range | tuple[int, ...]"
) -> set[int]:
    """Return the ports of the target that respond."""
    argv, stdin = ["python3", "-c", PROGRAM], json.dumps([target, protocol, list(ports)])
    result = stack.lab.exec(scanner.node, argv, stdin=stdin, timeout=300)
    assert result.returncode == 0, result
    return set(json.loads(result.stdout))


def declared_ports(topology: Topology, scanner: Scanner, node: str, target: str, protocol: str) -> set[int]:
    """Return the ports that the topology opens to `scanner` on the node's address `target`."""
    return {
        port
        for listener in cluster_of(topology).listeners()
        if (listener.node, listener.protocol) == (node, protocol)
        and str(listener.destination or listener.address or target) == target
        if any(scanner.address in network for network in listener.sources)
        for port in listener.ports
    }
