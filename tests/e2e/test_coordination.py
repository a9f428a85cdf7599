"""Coordination services lose no acknowledged write when nodes fail, join or leave."""

import re
import shlex
from collections.abc import Callable, Iterator
from itertools import product
from pathlib import Path

import pytest

from tests.figures import report

from .conftest import Stack
from .support.alert_receiver import ALERT_TIMEOUT, Receiver, alerting_lab, trigger_alerts, wait_until_resolved
from .support.command import Done, cluster, wait_for
from .support.coordination import MAX_SECONDS, Service, write_during_fault
from .support.data_tier import only_in_drills
from .support.faults import frozen_on

pytestmark = only_in_drills

UNITS = {"etcd": "etcd", "zookeeper": "cluster-zookeeper"}
SERVICES = ("locks", "flags")
PAUSE = 0.5  # seconds between two writes of a writer, during changes that take minutes
TOPOLOGY = """\
name: e2e-locks
provider: podman
network: {subnet: 10.89.172.0/24}
nodes: {n1: {}, n2: {}, n3: {}, n4: {}, n5: {}, bak1: {}}
hardening: {enabled: false}
coordination:
  locks:
    nodes: [n1, n2, n3]
    clients: [n4]
    accounts: {shop: {prefixes: [/shop/]}}
    quota: 64m
    backup: true
  flags:
    engine: zookeeper
    nodes: [n1, n2, n3]
    clients: [n4]
    accounts: {shop: {prefixes: [/shop/]}}
    memory: 256m
    backup: true
backup: {nodes: [bak1]}
"""
MONITORING = """\
monitoring:
  nodes: [n4]
  interval: 2s
  patience: 4s
  receivers: {here: {webhook: {url: "http://10.89.172.1:PORT/hook", token: hook_token}}}
"""
ETCD_LOGIN = """
import sys
sys.dont_write_bytecode = True
sys.path.insert(0, "/usr/local/lib/cluster/etcd")
from cluster_node.base.files import read_json
from cluster_node.etcd.client import SETTINGS, Client, encoded, end_of
settings = read_json(SETTINGS)
here = Client(settings, settings["node"])
here.log_in()
"""
ETCD_FILL = """
for number in range({megabytes}):
    here.call("kv/put", key=encoded("/full/%s" % number), value=encoded("x" * 1_000_000))
"""
# Writes until each member uses 82 % of the quota, however much the earlier tests have left.
ETCD_NEARLY_FILL = """
import time
members = [Client(settings, node) for node in settings["addresses"]]
for member in members:
    member.log_in()
for number in range(64):
    if min(member.size() for member in members) < 0.82 * 64 * 2**20:
        here.call("kv/put", key=encoded("/full/%s" % number), value=encoded("x" * 1_000_000))
        time.sleep(0.3)  # the size follows a write with a delay
"""
ETCD_EMPTY = """
done = here.call("kv/deleterange", key=encoded("/full/"), range_end=encoded(end_of("/full/")))
here.call("kv/compaction", revision=done["header"]["revision"], physical=True)
"""
ZOOKEEPER_LOGIN = """
import sys
sys.path.insert(0, "/usr/local/lib/cluster/zookeeper")
from cluster_node.zookeeper import membership, server
here = membership.log_in(server.settings_of_node())
"""
# Writes 108 MiB, which is 84 % of the limit for data. The limit is half of the server's memory.
ZOOKEEPER_FILL = """
for number in range(108 * 20):
    here.create("/shop/full-%s" % number, bytes(2**20 // 20), list(here.rights("/shop")))
"""
ZOOKEEPER_EMPTY = """
for name in here.children("/shop"):
    if name.startswith("full-"):
        here.delete("/shop/" + name)
"""


@pytest.fixture(scope="module")
def lab(receiver: Receiver, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Run three members, and a client on a fourth node."""
    with alerting_lab(receiver, tmp_path_factory.mktemp("locks"), TOPOLOGY) as stack:
        yield stack


@pytest.fixture(params=SERVICES)
def service(lab: Stack, request: pytest.FixtureRequest) -> Service:
    return Service(lab, request.param, client="n4")


@pytest.fixture
def etcd(lab: Stack) -> Service:
    return Service(lab, "locks", client="n4")


@pytest.fixture
def zookeeper(lab: Stack) -> Service:
    return Service(lab, "flags", client="n4")


@pytest.fixture
def both(etcd: Service, zookeeper: Service) -> list[Service]:
    return [etcd, zookeeper]


@pytest.fixture
def monitored(lab: Stack, receiver: Receiver) -> Stack:
    """Add monitoring, which the other tests do not need."""
    path = lab.folder / "topology.yml"
    if "monitoring:" not in path.read_text():
        path.write_text(path.read_text() + MONITORING.replace("PORT", str(receiver.port)))
        up(lab)
    return lab


def check_fault(services: list[Service], name: str, fault: Callable[[], object]) -> None:
    """Cause a fault while clients write. Check that no acknowledged write is lost, and report the longest gap."""
    for service, verdict in zip(services, write_during_fault(services, fault, PAUSE), strict=True):
        report(f"{service.engine}, {name}: gap", verdict.gap, "s")
        assert verdict.good, verdict.summary


def up(stack: Stack, *options: str) -> Done:
    """Run `cluster up`, which must succeed."""
    done = cluster("up", stack.folder, *options, "-o", "json", timeout=MAX_SECONDS)
    assert done.code == 0, done
    return done


def change_nodes(stack: Stack, members: str, clients: str) -> None:
    """Set the members and clients of both services in the topology, and run `cluster up`."""
    path = stack.folder / "topology.yml"
    text = path.read_text(encoding="utf-8")
    text = re.sub(r"\bnodes: \[n\d, n\d.*\]", f"nodes: [{members}]", text)
    text = re.sub(r"\bclients: \[.*\]", f"clients: [{clients}]", text)
    path.write_text(text, encoding="utf-8")
    up(stack)


def run_as_root(stack: Stack, node: str, program: str, login: str = ETCD_LOGIN) -> None:
    """Run a program on a node, with a client that has all privileges."""
    stack.on(node, f"python3 -IB -c {shlex.quote(login + program)}", 300)


def check_retired(stack: Stack, node: str, engine: str) -> None:
    """Check that a server is stopped and disabled, and that its data is kept."""
    command = f"systemctl is-enabled {UNITS[engine]}; systemctl is-active {UNITS[engine]}; true"
    stopped = ["disabled", "inactive"]
    wait_for(f"{engine} to stop", lambda: stack.on(node, command).split() == stopped, 30)
    assert re.search(r"^data\.before-\S+$", stack.on(node, f"ls /var/lib/cluster-{engine}"), re.MULTILINE)


def run_ok(*args: str, folder: Path) -> Done:
    """Run a command, which must succeed."""
    done = cluster(*args, "-C", folder, "-o", "json")
    assert done.code == 0, done
    return done


def check_up_changes_nothing(stack: Stack) -> None:
    """Check that another run, which applies the roles again, changes nothing."""
    done = up(stack, "--full", "--only", "coordination", "--no-verify")
    assert done.json["changed"] == 0, done


def test_a_new_member_does_not_fill_the_quota(etcd: Service) -> None:
    """Clients can still write while a member joins, even if the old writes add up to more than the quota.

    A new member replays old writes, including data that the other members have already deleted. If this data
    filled the new member's quota, all etcd members would refuse writes.
    """
    service = etcd
    first, *_, last = service.nodes
    for _ in range(3):
        run_as_root(service.stack, first, ETCD_FILL.format(megabytes=25) + ETCD_EMPTY)
    service.stack.on(service.leader(), "systemctl start cluster-etcd-defragment")
    service.stack.on(last, "systemctl stop etcd; rm -r /var/lib/cluster-etcd/data")
    check_fault([service], "full of old writes", lambda: up(service.stack))


def test_a_member_is_replaced_while_clients_write(lab: Stack, both: list[Service], zookeeper: Service) -> None:
    """No write is lost when two nodes swap roles: the client node and the node that is the ZooKeeper leader."""
    leader = zookeeper.leader()
    others = [node for node in zookeeper.nodes if node != leader]
    check_fault(both, "member replaced", lambda: change_nodes(lab, f"{', '.join(others)}, n4", leader))
    for engine in UNITS:
        check_retired(lab, leader, engine)
    check_up_changes_nothing(lab)


def test_members_are_added_and_removed_while_clients_write(lab: Stack, both: list[Service]) -> None:
    check_fault(both, "from three to five members", lambda: change_nodes(lab, "n1, n2, n3, n4, n5", ""))
    check_up_changes_nothing(lab)
    check_fault(both, "from five to three members", lambda: change_nodes(lab, "n1, n2, n3", "n4"))
    for node, engine in product(("n4", "n5"), UNITS):
        check_retired(lab, node, engine)
    check_up_changes_nothing(lab)


def test_killing_all_members_at_once_loses_nothing(lab: Stack, both: list[Service]) -> None:
    """After the nodes boot, the services recover without any `cluster` command."""

    def fault() -> None:
        for action, node in product((lab.lab.kill, lab.lab.start), both[0].nodes):
            action(node)

    check_fault(both, "all members killed", fault)
    check_up_changes_nothing(lab)


def test_a_backup_is_restored_after_most_machines_are_lost(lab: Stack, both: list[Service]) -> None:
    """Two of three members get new machines, and the third boots without its peers."""
    keys = {}
    for service in both:
        service.run("write", service.nodes, "/shop/saved/", 1)
        keys[service.name] = service.run("read", service.nodes[:1], "/shop/saved/")
        assert keys[service.name]
        run_ok("backup", "run", service.name, folder=lab.folder)
    lab.lab.kill("n1")
    lab.lab.engine.run("rm", "--force", "--time=0", "e2e-locks-n2", "e2e-locks-n3")
    for service in both:
        refused = cluster("up", lab.folder, timeout=MAX_SECONDS)
        assert refused.code == 1, refused
        assert "cluster up --only backup" in refused.err, refused
        up(lab, "--only", "backup")
        run_ok("restore", service.name, "--to", "cluster", "--yes", folder=lab.folder)
        undo = cluster("restore", service.name, "--undo", "--yes", "-C", lab.folder)
        assert "cannot be undone" in undo.err, undo
    up(lab)
    for service in both:
        for node in service.nodes:
            assert service.run("read", [node], "/shop/saved/") == keys[service.name]
        run_ok("restore", service.name, "--delete-previous", "--yes", folder=lab.folder)
    check_up_changes_nothing(lab)


def test_a_lost_majority_fires_an_alert(monitored: Stack, service: Service, receiver: Receiver) -> None:
    first, *others = service.nodes
    leaderless = {("CoordinationNoLeader", first)}
    with frozen_on(monitored, f"coordination/{service.name}", others):
        trigger_alerts(monitored, receiver, {}, leaderless)
    wait_until_resolved(receiver, leaderless)
    monitored.settle()


def test_a_full_quota_fires_an_alert(monitored: Stack, etcd: Service, receiver: Receiver) -> None:
    """The alert is resolved after the keys are deleted and all members are defragmented."""
    filling = {("CoordinationFilling", node) for node in etcd.nodes}
    run_as_root(monitored, "n1", ETCD_NEARLY_FILL)
    trigger_alerts(monitored, receiver, {}, filling, 2 * ALERT_TIMEOUT)
    run_as_root(monitored, "n1", ETCD_EMPTY)
    monitored.on(etcd.leader(), "systemctl start cluster-etcd-defragment")
    wait_until_resolved(receiver, filling)


def test_full_memory_fires_an_alert(monitored: Stack, zookeeper: Service, receiver: Receiver) -> None:
    filling = {("CoordinationFilling", node) for node in zookeeper.nodes}
    run_as_root(monitored, "n1", ZOOKEEPER_FILL, ZOOKEEPER_LOGIN)
    trigger_alerts(monitored, receiver, {}, filling, 2 * ALERT_TIMEOUT)
    run_as_root(monitored, "n1", ZOOKEEPER_EMPTY, ZOOKEEPER_LOGIN)
    wait_until_resolved(receiver, filling)
