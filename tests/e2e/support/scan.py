"""Port scans in a lab, from a node or from an unused address."""

import json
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
    """The source of a scan. If `node` is empty, a temporary container scans from the unused `address`."""

    address: IPv4Address
    node: str = ""


def open_ports(
    stack: Stack, scanner: Scanner, target: str, protocol: str, ports: "range | tuple[int, ...]"
) -> set[int]:
    """Return the ports of the target that respond."""
    argv, stdin = ["python3", "-c", PROGRAM], json.dumps([target, protocol, list(ports)])
    if scanner.node:
        result = stack.lab.exec(scanner.node, argv, stdin=stdin, timeout=300)
    else:
        engine, any_node = stack.lab.engine, next(iter(stack.workspace.topology.nodes))
        container = f"{stack.lab.name}-{any_node}"
        image = engine.run("inspect", "--format", "{{.Image}}", container).strip()
        network = engine.run(
            "inspect", "--format", "{{range $name, $_ := .NetworkSettings.Networks}}{{$name}} {{end}}", container
        )
        flags = ["--rm", "--interactive", "--network", network.split()[0], "--ip", str(scanner.address)]
        flags += engine.node_flags()
        result = engine.run_unchecked("run", *flags, image, *argv, stdin=stdin, timeout=300)
    assert result.returncode == 0, result
    return set(json.loads(result.stdout))


def declared_ports(topology: Topology, scanner: Scanner, node: str, target: str, protocol: str) -> set[int]:
    """Return the ports that the topology opens to `scanner` on the node's address `target`."""
    return {
        listener.port
        for listener in cluster_of(topology).listeners()
        if (listener.node, listener.protocol) == (node, protocol)
        and str(listener.destination or listener.address or target) == target
        if any(scanner.address in network for network in listener.sources)
    }
