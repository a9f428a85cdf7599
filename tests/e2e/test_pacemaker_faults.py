"""Faults of the node that runs a group, while a client writes to its Redis server, which syncs each write.

The group's file system is a directory of a share on other nodes, which stands in for a shared disk.
"""

import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest

from cluster_cli.providers.loading import open_provider
from tests.figures import report

from .conftest import Stack, lab_folder, running_lab
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.drills import assert_drills_passed, drill

pytestmark = only_in_drills
ADDRESS, PORT, MEMBERS = "10.89.243.100", 6399, ("n1", "n2", "n3")
TOPOLOGY = f"""
name: e2e-failover
provider: podman
lab: {{release: trixie}}
network: {{subnet: 10.89.243.0/24}}
nodes:
  n[1:3]: {{}}
  s[1:3]: {{}}
system: {{packages: [redis-server]}}
shares:
  disk: {{nodes: [s1, s2, s3], mount: {{path: /srv/disk, nodes: [n1, n2, n3]}}}}
playbooks:
  store: {{file: store.yml, before: pacemaker}}
pacemaker:
  nodes: [n1, n2, n3]
  fencing: {{ipmi: {{}}}}
  groups:
    store:
      filesystem: {{device: /srv/disk/store, directory: /srv/store, type: none, options: bind}}
      address: {ADDRESS}
      service: store
      ports: [{PORT}]
monitoring: {{nodes: [s1], interval: 5s}}
slo: {{outage: 5m, failed_requests: 100, lost_writes: 0}}
"""
PLAYBOOK = f"""
- hosts: all
  become: true
  gather_facts: false
  tasks:
    - ansible.builtin.file: {{path: /srv/disk/store, state: directory, mode: "0700"}}
      when: inventory_hostname == "n1"
    - ansible.builtin.systemd_service: {{name: redis-server, enabled: false}}
    - ansible.builtin.copy:
        dest: /etc/systemd/system/store.service
        mode: "0644"
        content: |
          [Service]
          Type=notify
          ExecStart=/usr/bin/redis-server --supervised systemd --port {PORT} --protected-mode no \\
            --dir /srv/store --appendonly yes --appendfsync always --save ""
"""
CLIENT = f"timeout 1 redis-cli -h {ADDRESS} -p {PORT}"
WRITER = f"""n=0; : >/run/acknowledged; touch /run/writing; {CLIENT} del numbers
while test -e /run/writing; do
  n=$((n + 1)); test "$({CLIENT} sadd numbers $n)" = 1 && echo $n $(date +%s.%N) >>/run/acknowledged; sleep 0.1
done"""


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    folder = lab_folder(tmp_path_factory.mktemp("pacemaker") / "failover")
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "store.yml").write_text(PLAYBOOK)
    with running_lab(folder, TOPOLOGY) as stack:
        yield stack


def servers() -> set[str]:
    """Return the PID namespaces in which the server exists. This machine sees them, even on a cut-off node."""
    found = set()
    for path in Path("/proc").glob("[0-9]*/cmdline"):
        with suppress(OSError):
            if b"redis-server" in (words := path.read_bytes()) and f":{PORT}".encode() in words:
                found.add(str(path.with_name("ns").joinpath("pid").readlink()))
    return found


@contextmanager
def under_a_client(lab: Stack, name: str) -> Iterator[None]:
    """Fail if the server ever runs on two nodes, or if it lacks an acknowledged write afterwards."""
    lab.settle(300)
    counts, over = set(), threading.Event()

    def watch() -> None:
        while not over.wait(0.2):
            counts.add(len(servers()))

    threads = [threading.Thread(target=watch), threading.Thread(target=lab.on, args=("s3", WRITER, 1800))]
    for thread in threads:
        thread.start()
    try:
        wait_for("the first writes", lambda: lab.on("s3", "cat /run/writing && cat /run/acknowledged; true"), 60)
        yield
        lab.settle(300)
        ended = time.time()
        time.sleep(2)
    finally:
        over.set()
        lab.on("s3", "rm -f /run/writing")
        for thread in threads:
            thread.join()
    rows = [line.split() for line in lab.on("s3", "cat /run/acknowledged; rm /run/acknowledged").splitlines()]
    times = [float(at) for _, at in rows]
    report(f"pacemaker: {name}: pause of writes", max(map(float.__sub__, times[1:], times)), "s")
    assert times[-1] > ended, "the client is served again"
    assert {number for number, _ in rows} <= {*lab.on("s3", f"{CLIENT} smembers numbers").split()}
    assert max(counts) == 1


def fenced(lab: Stack) -> list[str]:
    return [row["node"] for row in lab.status()["pacemaker"]["fencing"] if row["status"] == "success"]


@pytest.mark.parametrize("fault", ["node-killed", "node-frozen", "node-cut-off", "process-killed", "stop-fails"])
def test_the_service_returns_by_itself(lab: Stack, fault: str) -> None:
    with under_a_client(lab, fault):
        node, before = lab.holder(ADDRESS), fenced(lab)
        result = drill(lab, f"pacemaker/store/{fault}", "--seconds", "30")
        assert_drills_passed(result)
        [row] = result.json["drills"]
        assert (row["nodes"], row["unmeasured"], len(row["clients"])) == ([node], {}, 2)
    assert fenced(lab)[len(before) :] == ([] if fault == "process-killed" else [node])
    assert (lab.holder(ADDRESS) == node) == (fault == "process-killed")


def test_nothing_starts_while_fencing_fails(lab: Stack) -> None:
    with under_a_client(lab, "fencing fails"):
        node = lab.holder(ADDRESS)
        others = [name for name in MEMBERS if name != node]
        for name in others:
            lab.on(
                name, "nft 'add table inet test; add chain inet test out { type filter hook output priority 0; }'"
            )
            lab.on(name, "nft add rule inet test out udp dport != '{ 53, 5405 }' reject")
        try:
            open_provider(lab.workspace).power_off(node)
            problem = f"{node} could not be fenced"
            wait_for("the reason in the status", lambda: problem in str(lab.status()["problems"]), 300, every=3)
            print(cluster("status", lab.folder))
            wait_for("the alert", lambda: problem in cluster("alerts", "-C", lab.folder).out, 120, every=3)
            assert servers() == set()
            assert not any(ADDRESS in lab.on(name, "ip address") for name in others)
        finally:
            for name in others:
                lab.on(name, "nft delete table inet test")
    assert lab.holder(ADDRESS) in others


def test_up_changes_nothing_after_the_failovers(lab: Stack) -> None:
    done = cluster("up", lab.folder, "-o", "json", timeout=1200)
    assert (done.code, done.json["changed"]) == (0, 0), done
