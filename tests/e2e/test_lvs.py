"""LVS in all three modes, without a firewall. Real servers, and a director with its own kernel, lose power.

The directors and the ends of the tunnel have their own kernel. The lab has no firewall, so that it can do without
QEMU's emulation.
"""

import os
import shlex
import socket
import threading
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import closing, contextmanager
from http.client import HTTPConnection, HTTPException
from statistics import median

import pytest

from cluster_cli.operations.bench import wrk
from cluster_cli.providers.containers.image import TEST_IMAGE_VARIABLE
from tests.figures import report, report_outage

from .conftest import Stack, running_lab
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.drills import assert_drills_passed, drill

pytestmark = only_in_drills

TOPOLOGY = """
name: lvs-e2e
provider: podman
network: {subnet: 10.89.101.0/24}
firewall: {enabled: false}
nodes:
  lb[1:2]: {memory: 512m}
  web1: {weight: 3}
  web2: {}
  tun1: {weight: 3, memory: 384m}
  tun2: {memory: 384m}
load_balancers:
  edge:
    engine: lvs
    nodes: [lb1, lb2]
    virtual_ips:
      - {address: 10.89.101.100, prefer: lb1, gateway: 10.89.101.101}
      - {address: 10.89.101.102, prefer: lb2}
    vrrp: {advert_interval: 200ms}
    drain_timeout: 5s
    frontends:
      direct: {bind: 80, backend: direct}
      tunnel: {bind: 81, backend: tunnel, address: 10.89.101.100}
      nat: {bind: 8082, backend: nat, address: 10.89.101.100}
      proxied: {bind: 8000, backend: proxies, address: 10.89.101.102}
      echo: {bind: 7000, mode: udp, backend: echo, address: 10.89.101.100}
      echo-nat: {bind: 7002, mode: udp, backend: echo-nat, address: 10.89.101.100}
    backends:
      direct: {nodes: [web1, web2], port: 80, check: &patient {timeout: 2s}}
      tunnel: {nodes: [tun1, tun2], port: 81, forwarding: tunnel, check: *patient}
      nat: {nodes: [web1, web2], port: 82, forwarding: nat, check: *patient}
      proxies: {nodes: [web1, web2], port: 8000, sticky: source, check: *patient}
      echo: {nodes: [web1, web2], port: 7000, mode: udp, check: *patient}
      echo-nat: {nodes: [web1, web2], port: 7001, mode: udp, forwarding: nat, check: *patient}
  proxy:
    nodes: [web1, web2]
    frontends: {shop: {bind: 8000, backend: shop}}
    backends: {shop: {nodes: [web1, web2], port: 80}}
web:
  direct: {nodes: [web1, web2], port: 80, config: &idle 'keepalive_timeout 1h;'}
  tunnel: {nodes: [tun1, tun2], port: 81, config: *idle}
  nat: {nodes: [web1, web2], port: 82, config: *idle}
"""
VIP, SECOND_VIP = "10.89.101.100", "10.89.101.102"
PORTS = {"direct": 80, "tunnel": 81, "nat": 8082}
SERVERS = {"direct": ("web1", "web2"), "tunnel": ("tun1", "tun2"), "nat": ("web1", "web2")}
SECONDS = 600
# Answers each datagram with the node's name, from the address to which it was sent. 8 is IP_PKTINFO.
ECHO = """import socket, sys
server = socket.socket(type=socket.SOCK_DGRAM)
server.setsockopt(socket.IPPROTO_IP, 8, 1)
server.bind(("", int(sys.argv[1])))
while True:
    _, [(level, kind, info)], _, client = server.recvmsg(2000, 64)
    server.sendmsg([socket.gethostname().encode()], [(level, kind, bytes(4) + info[8:] * 2)], 0, client)
"""
HAPROXY_PORT = 8080
HAPROXY = f"""global
  maxconn 1000
defaults
  mode tcp
  timeout connect 2s
  timeout client 30s
  timeout server 30s
listen compared
  bind :{HAPROXY_PORT}
  server web1 10.89.101.13:80 weight 3
  server web2 10.89.101.14:80 weight 1
"""


@pytest.fixture(scope="module", autouse=True)
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv(TEST_IMAGE_VARIABLE, "")  # the extended image would only make the guests' disks larger
        with running_lab(tmp_path_factory.mktemp("lvs", numbered=False), TOPOLOGY) as stack:
            for node in SERVERS["direct"]:
                start_echo(stack, node)
            stack.settle(SECONDS)
            yield stack


def on(lab: Stack, node: str, command: str) -> str:
    result = lab.lab.exec(node, ["sh", "-ec", command], timeout=SECONDS)
    assert result.returncode == 0, result
    return result.stdout.strip()


def start_echo(lab: Stack, node: str) -> None:
    for port in (7000, 7001):
        start = f"systemd-run --collect --unit echo-{port} python3 -c {shlex.quote(ECHO)} {port}"
        on(lab, node, f"systemctl -q is-active echo-{port} || {start}")


def ask(connection: HTTPConnection, body: bytes | None = None) -> str:
    """Send a request, and return the server that answered."""
    connection.request("GET", "/healthz", body)
    response = connection.getresponse()
    response.read()
    if response.status != 200:
        raise HTTPException(response.status)
    return str(response.headers["X-Served-By"])


def ask_once(port: int, address: str = VIP, seconds: float = 10) -> str:
    with closing(HTTPConnection(address, port, timeout=seconds)) as connection:
        return ask(connection)


def ask_udp(port: int) -> str:
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.settimeout(10)
        client.connect((VIP, port))
        client.send(b"?")
        return client.recv(100).decode().partition(".")[0]


def open_connection(port: int, address: str = VIP) -> HTTPConnection:
    """Return a connection that has served a request, and that is never opened again."""
    connection = HTTPConnection(address, port, timeout=30)
    ask(connection)
    connection.auto_open = 0
    return connection


def wait_for_holder(lab: Stack, node: str, address: str = VIP) -> None:
    def holds() -> bool:
        return bool(lab.lab.exec(node, ["ip", "-oneline", "address", "show", "to", address]).stdout)

    wait_for(f"{node} to hold {address}", holds, SECONDS, every=1)


def wait_until_known(lab: Stack, node: str, connections: list[HTTPConnection]) -> None:
    ports = [f" {connection.sock.getsockname()[1]:04X} " for connection in connections]

    def are_known() -> bool:
        known = on(lab, node, "grep ESTABLISHED /proc/net/ip_vs_conn | cut -c 13-18")
        return all(port.strip() in known.split() for port in ports)

    wait_for(f"{node} to know the connections", are_known, 60, every=1)


def wait_for_server(lab: Stack, backend: str, server: str, *, up: bool) -> None:
    def is_seen() -> bool:
        row = lab.status()["load_balancers"]["edge"]["backends"][backend]["servers"][server]
        return bool(row["seen_by"] == {"lb1": up, "lb2": up})

    wait_for(f"both directors to see {server} {'up' if up else 'down'}", is_seen, SECONDS)


@contextmanager
def steady_clients(ports: list[int], seconds: float) -> Iterator[list[tuple[float, str]]]:
    """Send requests during the block. The list gets the time of each result, and its server or ""."""
    results: list[tuple[float, str]] = []
    stop = threading.Event()

    def send(port: int) -> None:
        while not stop.wait(0.02):
            try:
                server = ask_once(port, seconds=seconds)
            except (OSError, HTTPException):
                server = ""
            results.append((time.monotonic(), server))

    threads = [threading.Thread(target=send, args=(port,)) for port in ports]
    for thread in threads:
        thread.start()
    try:
        yield results
    finally:
        stop.set()
        for thread in threads:
            thread.join()


@pytest.mark.parametrize("mode", PORTS)
def test_requests_follow_the_weights(mode: str) -> None:
    heavy, light = SERVERS[mode]
    assert Counter(ask_once(PORTS[mode]) for _ in range(40)) == {heavy: 30, light: 10}


@pytest.mark.parametrize("port", [7000, 7002])
def test_udp_clients_follow_the_weights(port: int) -> None:
    assert Counter(ask_udp(port) for _ in range(20)) == {"web1": 15, "web2": 5}


@pytest.mark.parametrize("mode", PORTS)
def test_packets_of_full_size_arrive(mode: str) -> None:
    with closing(open_connection(PORTS[mode])) as connection:
        assert ask(connection, bytes(500_000)) == ask(connection)


def test_a_sticky_client_reaches_one_haproxy_behind_the_second_director(lab: Stack) -> None:
    wait_for_holder(lab, "lb2", SECOND_VIP)
    assert {ask_once(8000, SECOND_VIP) for _ in range(8)} == {"web1", "web2"}
    counts = on(lab, "lb2", f"ipvsadm -Ln --stats -t {SECOND_VIP}:8000 | awk '/-> 10/ {{print $3}}'").split()
    assert len(counts) == 2
    assert counts.count("0") == 1


@pytest.mark.parametrize("modes", [("direct", "nat"), ("tunnel",)])
def test_a_server_that_loses_power_is_removed_and_returns(lab: Stack, modes: tuple[str, ...]) -> None:
    heavy, light = SERVERS[modes[0]]
    lab.lab.kill(heavy)
    try:
        for mode in modes:
            wait_for_server(lab, mode, heavy, up=False)
            assert {ask_once(PORTS[mode]) for _ in range(8)} == {light}
        if "direct" in modes:
            wait_for_server(lab, "echo", heavy, up=False)
            assert {ask_udp(7000) for _ in range(8)} == {light}
    finally:
        lab.lab.start(heavy)
    for mode in modes:
        wait_for_server(lab, mode, heavy, up=True)
        assert {ask_once(PORTS[mode]) for _ in range(8)} == {heavy, light}
    start_echo(lab, "web1")
    lab.settle(SECONDS)


def test_open_connections_survive_the_loss_of_their_director_and_its_return(lab: Stack) -> None:
    """The connections are idle while the director starts, so the kernel alone would not tell it about them."""
    wait_for_holder(lab, "lb1")
    early = [open_connection(port) for port in PORTS.values() for _ in range(4)]
    servers = list(map(ask, early))
    wait_until_known(lab, "lb2", early)
    with steady_clients([PORTS["direct"]], seconds=0.1) as results:
        wait_for("a first answer", lambda: any(server for _, server in results), 30)
        lab.lab.kill("lb1")
        killed = time.monotonic()
        wait_for("an answer", lambda: any(server and at > killed + 2 for at, server in results), 60)
    answered = [at for at, server in results if server]
    gap = max(after - before for before, after in zip(answered, answered[1:], strict=False))
    report_outage("LVS, director loses power: time without an answer", gap, aim=1)
    report("LVS, director loses power: load average", os.getloadavg()[0], "")
    try:
        assert list(map(ask, early)) == servers
        late = [open_connection(port) for port in PORTS.values() for _ in range(4)]
        servers += map(ask, late)
    finally:
        lab.lab.start("lb1")
    wait_for_holder(lab, "lb1")
    assert list(map(ask, early + late)) == servers
    for connection in early + late:
        connection.close()
    lab.settle(SECONDS)


def test_connections_are_synchronised_in_the_other_direction(lab: Stack) -> None:
    wait_for_holder(lab, "lb2", SECOND_VIP)
    connections = [open_connection(80, SECOND_VIP) for _ in range(4)]
    servers = list(map(ask, connections))
    wait_until_known(lab, "lb1", connections)
    on(lab, "lb2", "systemctl stop cluster-lvs")
    try:
        wait_for_holder(lab, "lb1", SECOND_VIP)
        assert list(map(ask, connections)) == servers
        assert on(lab, "lb2", "ipvsadm -Sn; ipvsadm -L --daemon; cat /proc/sys/net/ipv4/vs/sloppy_tcp") == "0"
    finally:
        on(lab, "lb2", "systemctl start cluster-lvs")
    wait_for_holder(lab, "lb2", SECOND_VIP)
    assert list(map(ask, connections)) == servers
    for connection in connections:
        connection.close()


def change_web1(lab: Stack, verb: str) -> None:
    """Drain or undrain web1. Only the load balancers are changed, because the other stages take minutes here."""
    edited = cluster("node", verb, "web1", "-C", lab.folder, "--no-apply")
    assert edited.code == 0, edited
    applied = cluster("up", lab.folder, "--only", "load_balancer", "--no-verify", timeout=SECONDS)
    assert applied.code == 0, applied


def test_draining_a_server_drops_no_request(lab: Stack) -> None:
    connections = [open_connection(PORTS[mode]) for mode in ("direct", "nat") for _ in range(4)]
    servers = list(map(ask, connections))
    with steady_clients([PORTS["direct"], PORTS["nat"]], seconds=10) as results:
        change_web1(lab, "drain")
        assert {ask_once(PORTS[mode]) for mode in ("direct", "nat") for _ in range(8)} == {"web2"}
        assert list(map(ask, connections)) == servers
        change_web1(lab, "undrain")
    assert {server for _, server in results} == {"web1", "web2"}
    for connection in connections:
        connection.close()


def test_up_undoes_manual_changes_and_then_changes_nothing(lab: Stack) -> None:
    foreign = "-A -t 10.89.101.200:80 -s rr"
    on(lab, "lb1", f"ipvsadm {foreign}; ipvsadm -d -t {VIP}:80 -r 10.89.101.14:80; ipvsadm -D -t {VIP}:81")
    on(lab, "web2", f"ip address delete {VIP}/32 dev lo")

    def are_reported() -> bool:
        problems = str(lab.status()["problems"])
        return f"no service tcp {VIP}:81" in problems and "web2: a setting for LVS" in problems

    wait_for("the status to report both", are_reported, SECONDS)
    repaired = cluster("up", lab.folder, "--no-verify", timeout=2 * SECONDS)
    assert repaired.code == 0, repaired
    lab.settle(SECONDS)
    assert foreign in on(lab, "lb1", "ipvsadm -Sn")
    again = cluster("up", lab.folder, "-o", "json", "--no-verify", timeout=SECONDS)
    assert (again.code, again.json["changed"]) == (0, 0), again
    on(lab, "lb1", "ipvsadm -D -t 10.89.101.200:80")


def test_a_drill_kills_the_health_checks_of_a_director(lab: Stack) -> None:
    assert_drills_passed(drill(lab, "load-balancer/edge/process-killed"))


def test_direct_routing_is_compared_with_haproxy_on_the_same_node(lab: Stack) -> None:
    wait_for_holder(lab, "lb1")
    start = "systemd-run --collect --unit compared haproxy -db -f /run/compared.cfg"
    on(lab, "lb1", f"echo {shlex.quote(HAPROXY)} >/run/compared.cfg; {start}")
    on(lab, "lb1", f"until ss -Hltn sport = :{HAPROXY_PORT} | grep -q .; do sleep 0.2; done")

    def rate(port: int) -> float:
        load = wrk.run_load(f"http://{VIP}:{port}/healthz", VIP, None, connections=16, seconds=4)
        assert load.requests > load.failed
        return (load.requests - load.failed) / load.seconds

    try:
        pairs = [(rate(PORTS["direct"]), rate(HAPROXY_PORT)) for _ in range(5)]
    finally:
        on(lab, "lb1", "systemctl stop compared; rm /run/compared.cfg")
    report("LVS with direct routing: requests per second", median(own for own, _ in pairs), "/s")
    report("HAProxy in TCP mode on the director: requests per second", median(other for _, other in pairs), "/s")
    ratio = median(other / own for own, other in pairs)
    report("HAProxy in TCP mode: share of the requests per second of LVS", 100 * ratio, "%", aim=66.7)
    report("LVS against HAProxy: load average", os.getloadavg()[0], "")
