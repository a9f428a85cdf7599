"""Nodes of caches, etcd, shares, monitoring, logs and backups are added and removed under load."""

import os
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from tests.figures import report_outage

from .conftest import Stack, running_lab
from .support import coordination
from .support.cache_writers import Writers
from .support.client import Load
from .support.command import cluster
from .support.data_tier import only_in_drills
from .support.removed import leaving_no_trace
from .test_caches import PORT, application_login
from .test_shares import WRITER, Share

pytestmark = only_in_drills

ADDRESS = "10.89.211.100"
TOPOLOGY = """\
name: e2e-kinds
provider: podman
network: {subnet: 10.89.211.0/24}
nodes:
  lb1: {address: 10.89.211.11}
  lb2: {address: 10.89.211.12}
  data1: {address: 10.89.211.21}
  data2: {address: 10.89.211.22}
  data3: {address: 10.89.211.23}
  ops1: {address: 10.89.211.31}
time: {servers: [lb1, lb2]}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.211.100}]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [data1, data2, data3], port: 80}}
web:
  shop: {nodes: [data1, data2, data3]}
caches:
  sessions: {nodes: [data1, data2, data3], through: edge, memory: 64m, accounts: {shop: {}}}
coordination:
  locks: {nodes: [data1, data2, data3], clients: [lb1], accounts: {shop: {prefixes: [/shop/]}}, quota: 64m}
shares:
  uploads: {nodes: [data1, lb1, lb2], mount: {path: /srv/uploads, nodes: [lb1]}}
monitoring: {nodes: [ops1]}
logs: {nodes: [ops1], queue: 64m}
backup: {nodes: [ops1], files: {hosts: {nodes: [lb1], paths: [/etc/hosts]}}}
"""
PAUSE = 0.3  # seconds between two writes of each of the 16 writers
GAP_SECONDS = 4.0


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("kinds"), TOPOLOGY) as stack:
        run(stack, "backup run")
        yield stack


def run(stack: Stack, command: str) -> None:
    """Run a command that must succeed."""
    yes = ["--yes"] if command.startswith("node") else []
    done = cluster(*command.split(), *yes, "-C", stack.folder, timeout=1200)
    print(f"{command}: {done.seconds:.0f} s", flush=True)
    assert done.code == 0, done


def cache_primary(stack: Stack) -> str:
    """Return the primary of the cache."""
    stack.settle(coordination.SETTLE_SECONDS)
    return str(stack.status()["caches"]["sessions"]["primary"])


def cache_replicas(stack: Stack) -> list[str]:
    """Return the replicas of the cache."""
    return sorted({*stack.workspace.topology.caches["sessions"].nodes} - {cache_primary(stack)})


@contextmanager
def running_clients(stack: Stack) -> Iterator[None]:
    """Request pages, and write to the cache and the share. Check that nothing failed, and nothing is lost."""
    share = Share(stack)
    share.start_writer("lb1", WRITER.replace("SHARE", share.name).replace("sleep(0.02)", "sleep(0.2)"))
    try:
        with (
            Load(ADDRESS, pause=0.2) as load,
            Writers(ADDRESS, PORT, application_login(stack), pause=PAUSE) as cache,
        ):
            yield
            cache.wait_for_writes(32)
    finally:
        stats = share.written("lb1")
    lost = cache.lost()
    print(f"{sum(load.good.values())} pages, {len(load.bad)} failed; load average {os.getloadavg()[1]:.0f}")
    assert (load.bad, lost, stats["errors"]) == ([], [], [])
    assert int(stack.on("lb1", "wc -l < /srv/uploads/writes/log")) == stats["lines"]
    report_outage("cache, nodes changed: gap", cache.gap, aim=GAP_SECONDS)
    report_outage("share, nodes changed: pause", stats["pause"], aim=GAP_SECONDS)


def run_under_load(stack: Stack, *commands: str) -> None:
    """Run the commands under load, and check that `cluster up` then changes nothing."""

    def run_all() -> None:
        for command in commands:
            run(stack, command)

    with running_clients(stack):
        (etcd,) = coordination.write_during_fault([coordination.Service(stack, "locks", "lb1")], run_all, PAUSE)
        assert etcd.good, etcd.summary
        report_outage("etcd, nodes changed: gap", etcd.gap, aim=GAP_SECONDS)
    rerun = cluster("up", stack.folder, "--no-verify", "-o", "json")
    assert (rerun.code, rerun.json["changed"]) == (0, 0), rerun


def test_changes_to_required_nodes_are_refused(lab: Stack) -> None:
    before = (lab.folder / "topology.yml").read_text()
    for command, reason in {
        f"remove {cache_primary(lab)}": "is the primary of",
        f"drain {cache_primary(lab)}": "is the primary of",
        f"remove {' '.join(cache_replicas(lab))}": "cannot be removed",
        "remove lb2": "cannot be removed",
        "remove ops1": "no other node has tested backups",
        "replace ops1": "no other node has tested backups",
        "drain ops1": "no load balancer sends it requests",
    }.items():
        done = cluster("node", *command.split(), "--yes", "-C", lab.folder)
        print(f"{command}:\n{done.err}")
        assert done.code != 0, done
        assert reason in done.err, done
    assert (lab.folder / "topology.yml").read_text() == before
    lab.settle()


def test_nodes_with_data_are_added_and_removed(lab: Stack) -> None:
    """Add and remove nodes of the cache and of etcd under load.

    The test does not add or remove nodes that store the share, because a share has a fixed number of copies.
    """
    with leaving_no_trace(lab):
        run_under_load(lab, "node add data4 data5 --like data3 --address 10.89.211.24", "node remove data2 data3")


def test_a_node_with_data_is_drained_and_replaced(lab: Stack) -> None:
    """Under load, drain a cache replica. Then replace data1, the cache's primary, which also stores the share."""
    replica = cache_replicas(lab)[0]
    run_under_load(lab, f"node drain {replica}", f"node undrain {replica}", "node replace data1")


def test_a_node_for_monitoring_logs_and_backups_is_replaced(lab: Stack) -> None:
    commands = ("node add ops2 --like ops1 --address 10.89.211.32", "backup run")
    with leaving_no_trace(lab):
        run_under_load(lab, *commands, "node replace ops1", "node remove ops1")
