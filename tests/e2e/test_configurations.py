"""Load balancer configurations from public projects are applied to the same nodes, one after another.

A client checks each configuration. The topologies are in tests/configurations. The unit tests in
tests/unit/services/load_balancer check the rendered files.
"""

import base64
import shutil
import time
from collections import Counter
from collections.abc import Callable, Iterator
from http.server import ThreadingHTTPServer
from ipaddress import IPv4Network
from pathlib import Path
from threading import Thread

import pytest
from cryptography.x509 import load_der_x509_certificate

from cluster_cli.base.certificates import describe

from .conftest import Stack, running_lab
from .support import application, protocols
from .support.command import CHECKOUT, cluster
from .support.data_tier import only_in_drills

pytestmark = only_in_drills

CONFIGURATIONS = CHECKOUT / "tests/configurations"
INSIDE, OUTSIDE = IPv4Network("10.89.80.0/24"), IPv4Network("10.89.81.0/24")
HAPROXY, NGINX = str(OUTSIDE[11]), str(OUTSIDE[13])
THIS_MACHINE = str(INSIDE[1])
APPLICATIONS = {"first": "3000 3001 3002", "second": "3010 3011 3012"}  # ports for HTTP, TCP and HTTP/2
TIMEOUT = 30.0  # seconds until health checks have found all servers
IDLE_SECONDS = 35.0  # seconds; longer than the default client_timeout
PROXY_V2 = b"\r\n\r\n\0\r\nQUIT\n"  # start of a PROXY protocol v2 header


@pytest.fixture(scope="module")
def stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Run three load balancers, a node with two applications, and a server on this machine."""
    text = (CONFIGURATIONS / "canary/topology.yml").read_text()
    with running_lab(tmp_path_factory.mktemp("configurations"), text) as lab:
        program = base64.b64encode(Path(application.__file__).read_bytes()).decode()
        lab.on("app1", f"echo {program} | base64 -d > /run/application.py")
        for name, ports in APPLICATIONS.items():
            run = f"systemd-run --collect --unit={name} python3 /run/application.py {name} {ports}"
            lab.on("app1", f"systemctl is-active --quiet {name} || {run}")
        with ThreadingHTTPServer((THIS_MACHINE, 22623), application.HttpHandler) as server:
            Thread(target=server.serve_forever, daemon=True).start()
            yield lab
            server.shutdown()


def served_by(path: str = "/", host: str = "", port: int = 80) -> str:
    """Return the name of the application that answers a request through haproxy, or the error page."""
    status, text = protocols.request((HAPROXY, port), path, host)
    return text.split()[0] if status == 200 else f"{status} {text.strip()}"


def canary(_: Stack) -> object:
    return Counter(served_by(port=8082) for _ in range(12))


def media(_: Stack) -> object:
    return [served_by(), served_by("/v1/films"), served_by(host="tools.example.com"), served_by("/library/1")]


def several_sites(_: Stack) -> object:
    certificate = load_der_x509_certificate(protocols.certificate((HAPROXY, 443), "words.example.net"))
    return "words.example.net" in describe(certificate).names


def limited_api(_: Stack) -> object:
    statuses = [protocols.request((HAPROXY, 80), "/", "api.example.com")[0] for _ in range(21)]
    return statuses[0], statuses[-1]


def mail_relay(_: Stack) -> object:
    header = f"PROXY TCP4 192.0.2.7 {HAPROXY} 5000 25\r\n".encode()
    return protocols.tcp((HAPROXY, 25), 0, header).split()[:3]


def mail_server(_: Stack) -> object:
    return protocols.tcp((HAPROXY, 993), IDLE_SECONDS)[: len(PROXY_V2)]


def kubernetes(_: Stack) -> object:
    return protocols.request((HAPROXY, 22623), "/slow-requests")[0]


def gateways(stack: Stack) -> object:
    addresses = OUTSIDE[100], OUTSIDE[101], INSIDE[100]
    notified = stack.on("lb1", "journalctl --boot --output=cat | grep -c '^INSTANCE gateway-vip. MASTER' || true")
    return [protocols.request((str(address), 80))[0] for address in addresses], int(notified) >= len(addresses)


def social_network(_: Stack) -> object:
    return [protocols.request((NGINX, 80), path)[0] for path in ("/.well-known/acme-challenge/1", "/")]


def private_network(_: Stack) -> object:
    return protocols.grpc((NGINX, 443), "/signalexchange.SignalExchange/Connect", IDLE_SECONDS, secure=True)


CLIENTS: dict[str, tuple[Callable[[Stack], object], object]] = {  # name -> (client, expected result)
    "canary": (canary, {"first": 10, "second": 2}),
    "media": (media, ["first", "second", "second", "503 <h1>This part of the site is closed</h1>"]),
    "several-sites": (several_sites, True),
    "limited-api": (limited_api, (200, 429)),
    "mail-relay": (mail_relay, [b"PROXY", b"TCP4", b"192.0.2.7"]),
    "mail-server": (mail_server, PROXY_V2),
    "kubernetes": (kubernetes, 200),
    "social-network": (social_network, [200, 308]),
    "private-network": (private_network, (b"\x00\x00\x00\x00\x05hello", True)),
    "gateways": (gateways, ([200, 200, 200], True)),
}


def test_every_configuration_has_a_client() -> None:
    assert {path.parent.name for path in CONFIGURATIONS.glob("*/topology.yml")} == set(CLIENTS)


@pytest.mark.parametrize("name", CLIENTS)
def test_each_configuration_gives_its_client_the_expected_result(stack: Stack, name: str) -> None:
    shutil.copytree(CONFIGURATIONS / name, stack.folder, dirs_exist_ok=True)
    done = cluster("up", stack.folder, "--no-verify")
    assert done.code == 0, done
    client, expected = CLIENTS[name]
    assert poll_client(stack, client, expected) == expected


def poll_client(stack: Stack, client: Callable[[Stack], object], expected: object) -> object:
    """Call `client` until it returns `expected` or the timeout expires. Return its last result."""
    start, result = time.monotonic(), None
    while result != expected and time.monotonic() - start < TIMEOUT:
        try:
            result = client(stack)
        except OSError as error:  # no server yet
            result = error
        time.sleep(0 if result == expected else 1)
    return result
