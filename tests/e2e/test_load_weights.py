"""Weights that follow the load, with haproxy and with LVS. One server of three is short of processor time."""

import subprocess
import time
from contextlib import contextmanager
from statistics import quantiles

import pytest

from tests.figures import report

from .conftest import running_lab
from .support.command import CHECKOUT, cluster, wait_for
from .support.data_tier import only_in_drills
from .support.steady import since, visitors

pytestmark = only_in_drills

ADDRESSES, PLAIN, FOLLOWING = {"haproxy": "10.89.197.11", "lvs": "10.89.197.100"}, 81, 80
TOPOLOGY = """\
name: e2e-load
provider: podman
network: {subnet: 10.89.197.0/24}
lab: {release: trixie}
hardening: {enabled: false}
firewall: {enabled: false}
nodes: {lb1: {}, web1: {}, web2: {}, web3: {}, "lvs[1:2]": {memory: 384m}}
load_balancers:
  proxy:
    nodes: [lb1]
    frontends: {following: {bind: 80, backend: following}, plain: {bind: 81, backend: plain}}
    backends:
      plain: &plain {nodes: [web1, web2, web3], port: 80, check: {timeout: 5s}}
      following: &following {<<: *plain, follow_load: {}}
  director:
    engine: lvs
    nodes: [lvs1, lvs2]
    virtual_ips: [{address: 10.89.197.100}]
    frontends: {following: {bind: 80, backend: following}}
    backends: {following: *following}
web:
  shop: {nodes: [web1, web2, web3], site: SITE, php: {}}
""".replace("SITE", str(CHECKOUT / "tests/e2e/support/tuned_site"))
RATE, SECONDS = 45, 40


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    with running_lab(tmp_path_factory.mktemp("load"), TOPOLOGY) as stack:
        yield stack


@contextmanager
def overloaded(lab):
    """Give web3 a fifth of a processor, and three programs that want all of it."""
    update = ["podman", "update", "--cpu-period=100000", "e2e-load-web3"]
    lab.on("web3", "systemd-run --unit=neighbour sh -c 'yes /dev/zero | xargs -n1 -P3 sha256sum'")
    subprocess.run([*update, "--cpu-quota=20000"], check=True, capture_output=True)
    try:
        yield
    finally:
        subprocess.run([*update, "--cpu-quota=200000"], check=True, capture_output=True)
        lab.on("web3", "systemctl stop neighbour")


def weights(lab, engine):
    """Return the present weights of web1 to web3."""
    if engine == "lvs":
        lines = lab.lab.exec("lvs1", ["ipvsadm", "-Ln"], timeout=60).stdout.splitlines()
        return [int(line.split()[3]) for line in lines if "Route" in line]
    command = "python3 -c \"import socket; s = socket.socket(1); s.connect('/run/haproxy/admin.sock'); "
    command += "s.send(b'show stat\\n'); print(s.makefile().read())\""
    return [
        int(line.split(",")[18])
        for line in lab.on("lb1", command).splitlines()
        if line.startswith("following,web")
    ]


@pytest.mark.parametrize("engine", ADDRESSES)
def test_a_busy_server_gets_fewer_requests_within_bounds_and_steadily(lab, engine):
    with visitors(ADDRESSES[engine], "/compute", 15) as answers:
        with overloaded(lab):
            wait_for("a lower weight", lambda: weights(lab, engine)[2] < 50, 120, every=2)
            start, seen = time.monotonic(), []
            while time.monotonic() < start + 30:
                seen.append(weights(lab, engine)[2])
                time.sleep(2)
            servers = [answer.server for answer in since(answers, start)]
            check = lab.lab.exec("lvs1", ["python3", "-IB", "/usr/local/lib/cluster/lvs", "check"], timeout=60)
            assert check.returncode == 0, check  # a lower weight is no drift
        print(engine, seen, weights(lab, engine), servers.count("web3"), len(servers))
        assert 12 <= min(seen) <= max(seen) < 60
        assert 0 < servers.count("web3") < len(servers) / 5
        wait_for("the weight to return", lambda: (now := weights(lab, engine))[2] > 0.8 * now[0], 120, every=2)
    assert {answer.status for answer in answers} == {200}


def test_a_stopped_agent_takes_no_server_out_and_a_second_run_changes_nothing(lab):
    assert cluster("plan", lab.folder, timeout=600).code == 0
    lab.on("web1", "systemctl stop cluster-load-agent")
    time.sleep(10)
    assert weights(lab, "lvs")[0] == 250
    assert weights(lab, "haproxy")[0] > 0
    lab.on("web1", "systemctl start cluster-load-agent")


def test_the_slowest_requests_are_faster_than_with_round_robin(lab):
    slowest = {}
    with overloaded(lab):
        wait_for("a lower weight", lambda: weights(lab, "haproxy")[2] < 50, 120, every=2)
        for port in (FOLLOWING, PLAIN):
            with visitors(ADDRESSES["haproxy"], "/compute", RATE, port=port) as answers:
                time.sleep(SECONDS)
            slowest[port] = quantiles([answer.seconds for answer in answers], n=100)[-1]
    print(slowest)
    name = "99th percentile with one overloaded server, weights that follow load against round robin"
    report(name, slowest[FOLLOWING] / slowest[PLAIN], "times", aim=0.5)
    assert slowest[FOLLOWING] < slowest[PLAIN]
