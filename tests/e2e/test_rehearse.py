"""A rehearsal passes a harmless change, fails one that interrupts clients, and sends no packet out of its twin."""

# Needs: podman

import json
import subprocess
from http.client import HTTPConnection

import pytest

from .conftest import running_lab
from .support.command import cluster
from .support.data_tier import only_in_drills

pytestmark = only_in_drills

PRODUCTION, TWIN, TABLE = "10.89.58.11", "10.89.59.0/24", "cluster_test_rehearse"
TOPOLOGY = """\
name: e2e-rehearse
provider: podman
network: {subnet: 10.89.58.0/24}
hardening: {enabled: false}
nodes: {n1: {}}
load_balancers:
  edge:
    nodes: [n1]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [n1], port: 8080}}
web:
  shop: {nodes: [n1], port: 8080}
playbooks:
  call: {file: own.yml}
"""
DATABASE = """\
name: e2e-rehearse-data
provider: podman
hardening: {enabled: false}
nodes: {"n[1:3]": {}, lb1: {}}
load_balancers: {edge: {nodes: [lb1]}}
databases: {main: {nodes: [n1, n2, n3], through: edge, settings: {innodb_buffer_pool_size: 64M}}}
slo: {outage: 30s, failed_requests: 100}
"""
# It names an address of production, as playbooks do.
PLAYBOOK = f"""\
- hosts: all
  become: true
  tasks:
    - name: Call production
      ansible.builtin.command: timeout 3 bash -c 'echo >/dev/tcp/{PRODUCTION}/80'
      failed_when: false
      changed_when: false
"""
INTERRUPTS = """\
    - name: Rebuild an index
      ansible.builtin.shell: systemctl stop nginx; sleep 8; systemctl start nginx; sleep 3
"""
DENY = "config: http-request deny"
COUNTERS = f"""table inet {TABLE} {{ chain count {{ type filter hook prerouting priority -500;
    ip saddr {TWIN} ip daddr {TWIN} counter
    ip saddr {TWIN} ip daddr != {{ {TWIN}, 224.0.0.0/4 }} counter
}}
}}
"""


@pytest.fixture(scope="module")
def production(tmp_path_factory):
    folder = tmp_path_factory.mktemp("rehearse")
    (playbook := folder / "own.yml").write_text(PLAYBOOK)
    with running_lab(folder, TOPOLOGY.replace("own.yml", str(playbook)), "--no-verify") as stack:
        yield stack, playbook


def rehearse(stack):
    """Return the exit code and the report, after checking that all of the twin's packets stayed in its network."""
    subprocess.run(["nft", "--file", "-"], input=COUNTERS, text=True, check=True)
    try:
        done = cluster("rehearse", stack.folder, "--subnet", TWIN, "-o", "json", timeout=1800)
        listing = json.loads(subprocess.check_output(["nft", "--json", "list", "table", "inet", TABLE]))[
            "nftables"
        ]
    finally:
        subprocess.run(["nft", "delete", "table", "inet", TABLE], check=True)
    inside, outside = (row["rule"]["expr"][-1]["counter"]["packets"] for row in listing if "rule" in row)
    print(done.err, done.out, inside, outside)
    assert (inside > 0, outside) == (True, 0)
    assert "twin-" not in subprocess.check_output(["podman", "ps", "--all"], text=True)
    return done.code, done.json


def test_a_harmless_change_passes(production):
    stack, _ = production
    path = stack.folder / "topology.yml"
    path.write_text(path.read_text().replace("port: 8080}}", "port: 8080, retries: 2}}"))
    code, report = rehearse(stack)
    assert (code, report["passed"], report["change"]) == (0, True, "reproduced")
    assert [client["failed"] for client in report["clients"]] == [0]


def test_a_valid_change_that_interrupts_clients_fails_and_production_does_not_notice(production):
    stack, playbook = production
    (stack.folder / "index.yml").write_text(playbook.read_text() + INTERRUPTS)
    with (stack.folder / "topology.yml").open("a") as file:
        file.write("  index: {file: index.yml}\n")
    assert cluster("validate", stack.folder).code == 0
    code, report = rehearse(stack)
    assert (code, report["passed"]) == (1, False)
    assert "without an answer" in report["reasons"][0]
    assert "retries 2" not in stack.on("n1", "cat /etc/haproxy/haproxy.cfg")
    (connection := HTTPConnection(PRODUCTION, timeout=30)).request("GET", "/")
    assert connection.getresponse().status == 200


def test_a_frontend_that_denies_everything_and_a_change_that_the_twin_lacks_both_fail(production):
    stack, playbook = production
    denying = TOPOLOGY.replace("own.yml", str(playbook)).replace("backend: shop}", f"backend: shop, {DENY}}}")
    (stack.folder / "topology.yml").write_text(denying + "firewall: {clients: [10.89.58.0/24]}\n")
    code, report = rehearse(stack)
    assert (code, report["change"], report["untried"]) == (1, "partly_reproduced", ["firewall.clients"])
    assert [client["error"] for client in report["clients"]] == ["status 403 instead of 200"]


def test_a_change_of_a_database_is_rehearsed_under_a_writer(tmp_path):
    (tmp_path / "old.yml").write_text(DATABASE)
    (tmp_path / "topology.yml").write_text(DATABASE.replace("64M}", "64M, max_connections: 200}"))
    options = ("--before", tmp_path / "old.yml", "--subnet", TWIN, "--outage", "30s", "-o", "json")
    done = cluster("rehearse", tmp_path, *options, timeout=1800)
    assert (done.code, done.json["change"]) == (0, "reproduced"), done
    assert {client["lost"] for client in done.json["clients"] if client["requests"]} - {None} == {0}
