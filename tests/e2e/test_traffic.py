"""Applications behind haproxy and nginx: protocols, pauses, uploads, routes and backup servers."""

import base64
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from http.server import ThreadingHTTPServer
from pathlib import Path
from threading import Thread

import pytest
from cryptography.x509 import load_der_x509_certificate

from cluster_cli.base.certificates import describe
from tests.figures import report

from .conftest import Stack, lab_folder, running_lab
from .support import application, protocols
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.throughput import compare

BALANCERS = {"haproxy": "10.89.74.11", "nginx": "10.89.74.12"}
IDLE_SECONDS = 4.0  # seconds; longer than server_timeout and client_timeout
LONG_IDLE_SECONDS = 65.0  # longer than the default time limits of nginx and Apache
UPLOAD_BYTES = 200_000_000  # bytes
# The load balancer ports that forward to web servers. Requests alternate between nginx and Apache, so each port is
# listed twice in order to reach both web servers.
WEB_PORTS, WEB_GRPC_PORTS = (82, 82), (88, 88)
TOPOLOGY = """
name: e2e-traffic
provider: podman
network: {subnet: 10.89.74.0/24}
nodes:
  lb1: {address: 10.89.74.11}
  lb2: {address: 10.89.74.12}
  app1: {address: 10.89.74.21}
  app2: {address: 10.89.74.22}
load_balancers:
  one: &balancer
    nodes: [lb1]
    client_timeout: 3s
    config: | # haproxy starts with a regular expression only if its sandbox allows that
      backend unused
        http-request replace-path ^/old/(.*) /new
    frontends:
      plain: {bind: 80, redirect: secure, routes: [{paths: [/status], backend: first}]}
      secure:
        bind: 443
        backend: first
        tls: {names: ["*.example.com"], certificates: [{names: [a.example.org]}]}
      routes:
        bind: 81
        backend: first
        routes: [{hosts: [api.example.com], backend: second}, {paths: [/api], backend: second}]
      web: {bind: 82, backend: web}
      spare: {bind: 83, backend: spare}
      wire: {bind: 84, mode: tcp, backend: wire}
      calls: {bind: 85, backend: calls}
      web-calls: {bind: 88, backend: web-calls}
      proxied: {bind: 86, accept_proxy: true, backend: first}
      sticky: {bind: 91, accept_proxy: true, backend: sticky}
      outside: {bind: 89, backend: outside}
      limited: {bind: 87, backend: first, limit: 10/1m}
    backends:
      first: {nodes: [app1], port: 3000, check: &check {type: tcp}, server_timeout: 2s, retry_timeouts: false}
      second: {nodes: [app2], port: 3000, check: *check}
      sticky: {nodes: [app1, app2], port: 3000, check: *check, sticky: source}
      web: {nodes: [app1, app2], port: 80}
      spare:
        port: 3010
        servers: {main: {node: app1}, other: {node: app2}}
        backup: [other]
        check: *check
        error_page: down.html
      outside: {port: 3020, servers: {host: {address: 10.89.74.1}}, check: {type: none}}
      wire: {nodes: [app1, app2], port: 3001, mode: tcp, send_proxy: v1}
      calls: {nodes: [app1], port: 3002, protocol: grpc}
      web-calls: {nodes: [app1, app2], port: 90, protocol: grpc}
  two:
    <<: *balancer
    engine: nginx
    nodes: [lb2]
    config: "# none"
web:
  nginx: {nodes: [app1], upstream: "http://127.0.0.1:3000"}
  apache: {nodes: [app2], engine: apache, upstream: "http://127.0.0.1:3000"}
  nginx-calls: {nodes: [app1], port: 90, upstream: "grpc://127.0.0.1:3002"}
  apache-calls: {nodes: [app2], port: 90, engine: apache, upstream: "grpc://127.0.0.1:3002"}
"""


@pytest.fixture(scope="module")
def stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Run two load balancers, and two nodes with applications."""
    folder = lab_folder(tmp_path_factory.mktemp("traffic"))
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "down.html").write_text("<h1>Back soon</h1>")
    with running_lab(folder, TOPOLOGY, "--no-verify") as lab:
        program = base64.b64encode(Path(application.__file__).read_bytes()).decode()
        for node in ("app1", "app2"):
            lab.on(node, f"echo {program} | base64 -d > /run/application.py")
            start_application(lab, node, "application", "3000 3001 3002")
            start_application(lab, node, "spare", "3010")
        lab.settle()
        yield lab


def start_application(stack: Stack, node: str, unit: str, ports: str) -> None:
    """Start an application on a node."""
    run = f"systemd-run --collect --unit={unit} python3 /run/application.py {node} {ports}"
    stack.on(node, f"systemctl is-active --quiet {unit} || {run}")


@pytest.fixture(params=BALANCERS)
def address(request: pytest.FixtureRequest, stack: Stack) -> str:  # noqa: ARG001
    """Return the address of a load balancer, for each engine."""
    return BALANCERS[str(request.param)]


def test_idle_connections_stay_open(address: str) -> None:
    with ThreadPoolExecutor() as pool:
        sockets = [pool.submit(protocols.websocket, (address, port), IDLE_SECONDS) for port in (81, *WEB_PORTS)]
        events = [pool.submit(protocols.event_times, (address, port)) for port in (81, *WEB_PORTS)]
        tcp = pool.submit(protocols.tcp, (address, 84), IDLE_SECONDS)
    assert [future.result() for future in sockets] == [b"still here"] * 3
    for first, second in (future.result() for future in events):
        assert first < application.PAUSE <= second
    assert tcp.result().startswith(b"PROXY TCP4 ")
    assert tcp.result().endswith(b"hello\nstill here\n")


def test_slow_page_is_requested_once(address: str) -> None:
    before = int(protocols.request((address, 81), "/slow-requests")[1])
    assert protocols.request((address, 81), "/slow")[0] == 504
    assert int(protocols.request((address, 81), "/slow-requests")[1]) == before + 1


def test_application_gets_large_uploads(address: str) -> None:
    for port in WEB_PORTS:
        assert protocols.request((address, port), "/up", method="POST", body=bytes(UPLOAD_BYTES)) == (
            200,
            str(UPLOAD_BYTES),
        )


def test_grpc_calls_are_answered_with_trailers(address: str) -> None:
    for port in (85, *WEB_GRPC_PORTS):
        assert protocols.grpc((address, port)) == (b"\x00\x00\x00\x00\x05hello", True)


@pytest.mark.parametrize(
    ("host", "path", "node"),
    [
        ("API.example.com:81", "/", "app2"),
        ("www.example.com", "/api/v1", "app2"),
        ("www.example.com", "/apis", "app1"),
        ("", "/", "app1"),
    ],
)
def test_host_and_path_choose_the_backend(address: str, host: str, path: str, node: str) -> None:
    status, text = protocols.request((address, 81), path, host)
    assert (status, text.split()[0]) == (200, node)


def test_servers_can_be_outside_of_the_cluster(address: str) -> None:
    """A load balancer forwards requests to a server that is not a node. That server runs in the test process."""
    with ThreadingHTTPServer(("10.89.74.1", 3020), application.HttpHandler) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        wait_for(
            "the server outside the cluster to answer through the load balancer",
            lambda: protocols.request((address, 89))[0] == 200,
            10,
        )
        server.shutdown()


def test_routed_paths_are_not_redirected(address: str) -> None:
    assert protocols.request((address, 80), "/status")[0] == 200
    assert protocols.request((address, 80), "/other")[0] == 308


@pytest.mark.parametrize("host", ["shop.example.com", "[2001:db8::1]"])
@pytest.mark.parametrize("port", ["", ":80"])
def test_redirect_keeps_the_host(address: str, host: str, port: str) -> None:
    assert protocols.redirect_location((address, 80), "/a?b", host + port) == f"https://{host}/a?b"


@pytest.mark.parametrize("client", ["192.0.2.7", "2001:db8::7"])
def test_a_sticky_client_stays_with_its_server(address: str, client: str) -> None:
    servers = {re.findall(r"app\d", protocols.proxied_request((address, 91), client))[0] for _ in range(6)}
    assert len(servers) == 1


@pytest.mark.parametrize(("asked", "name"), [("www.example.com", "*.example.com"), ("a.example.org",) * 2])
def test_the_server_name_selects_the_certificate(address: str, asked: str, name: str) -> None:
    certificate = load_der_x509_certificate(protocols.certificate((address, 443), asked))
    assert name in describe(certificate).names


def test_proxy_protocol_passes_the_client_address(address: str) -> None:
    assert "app1 192.0.2.7" in protocols.proxied_request((address, 86), "192.0.2.7")


def test_clients_are_rate_limited(address: str) -> None:
    statuses = [protocols.request((address, 87))[0] for _ in range(25)]
    assert statuses[:10] == [200] * 10
    assert statuses[-1] == 429


def test_requests_fall_back_to_the_spare_server_and_then_to_the_error_page(stack: Stack, address: str) -> None:
    def fetch() -> tuple[int, str]:
        status, text = protocols.request((address, 83))
        return status, text.split()[0]

    assert fetch() == (200, "app1")
    stack.on("app1", "systemctl stop spare")
    wait_for("the spare server app2 to answer", lambda: fetch() == (200, "app2"), 60)
    stack.on("app2", "systemctl stop spare")
    wait_for(
        "the load balancer to serve the error page",
        lambda: protocols.request((address, 83)) == (503, "<h1>Back soon</h1>"),
        10,
    )
    for node in ("app1", "app2"):
        start_application(stack, node, "spare", "3010")
    wait_for("app1 to answer again", lambda: fetch() == (200, "app1"), 20)


def test_applications_pass_the_verification(stack: Stack) -> None:
    """Verification accepts applications that listen on all addresses, on the ports that the topology names."""
    done = cluster("verify", stack.folder)
    assert done.code == 0, done


@only_in_drills
@pytest.mark.usefixtures("stack")
def test_grpc_calls_stay_open_while_the_client_is_idle() -> None:
    """An idle gRPC call outlasts the default time limits, with and without a web server behind the load balancer.

    Port 88 is called twice, because it forwards to nginx and Apache in turn.
    """
    endpoints = [(address, port) for address in BALANCERS.values() for port in (85, *WEB_GRPC_PORTS)]
    with ThreadPoolExecutor(len(endpoints)) as pool:
        calls = [pool.submit(protocols.grpc, item, idle_seconds=LONG_IDLE_SECONDS) for item in endpoints]
    assert [item.result() for item in calls] == [(b"\x00\x00\x00\x00\x05hello", True)] * len(endpoints)


@only_in_drills
@pytest.mark.parametrize(("engine", "node"), [("haproxy", "lb1"), ("nginx", "lb2")])
def test_throughput_against_a_minimal_configuration(stack: Stack, engine: str, node: str) -> None:
    slowdown = 100 - 100 * compare(stack, node, engine, 82)
    report(f"{engine}: slowdown against a minimal configuration", slowdown, "%", aim=5)
