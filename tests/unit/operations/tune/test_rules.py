"""The rules of `cluster tune`, and its verdicts, for given figures."""

import math
import time
from collections import defaultdict

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.main import main
from cluster_cli.operations.forecast.history import BLOCKS_PER_DAY
from cluster_cli.operations.tune import servers
from cluster_cli.operations.tune.editing import prepare_values
from cluster_cli.operations.tune.measurements import Measurements, Traffic
from cluster_cli.operations.tune.memory import Memory
from cluster_cli.operations.tune.proposal import MIB, Proposal
from cluster_cli.operations.tune.survey import survey
from cluster_cli.operations.tune.verdict import judge
from cluster_cli.render.workspace import Workspace

TOPOLOGY = """\
name: shop
provider: existing
network: {subnet: 10.0.0.0/24}
nodes:
  lb1: {address: 10.0.0.11}
  web[1:2]: {address: "10.0.0.[21:22]"}
  db[1:3]: {address: "10.0.0.[31:33]"}
monitoring: {nodes: [lb1], receivers: none}
load_balancers:
  edge:
    nodes: [lb1]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [web1, web2], port: 80}}
web:
  shop: {nodes: [web1, web2], root: /srv/shop, php: {}}
databases:
  main:
    nodes: [db1, db2, db3] # keep this
caches:
  pages: {nodes: [db1, db2, db3], eviction: allkeys-lru, memory: 512m}
"""
MACHINES = TOPOLOGY.replace(
    "provider: existing", "provider: libvirt\nlibvirt: {}\nnode_defaults: {machine: {image: a}}"
)
GIB, SETTINGS_KINDS = 1024 * MIB, ("connections", "buffer-pool", "cache-memory", "weights", "workers")


@pytest.fixture
def open_cluster(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))

    def write(text=TOPOLOGY):
        (tmp_path / "topology.yml").write_bytes(text.encode())
        return Workspace.open(tmp_path)

    return write


def traffic(served=5000, mean=0.05, failed=0, concurrent=2):
    return Traffic(600, served, failed, served * mean, 2 * served * mean**2, concurrent)


def measurements(workspace, web=None, database=None, **changed):
    """Return the figures of a sound cluster. Each other argument is a figure that all nodes have instead."""
    topology = workspace.topology
    sound = {"samples": 40, "memory": 16 * GIB, "free_memory": 8 * GIB, "busy": 0.4, "processors": 4}
    sound |= {"page_requests": 1e6, "connected": 20, "hits": 1e4, "misses": 100, "sessions": 50}
    figures = {name: {(node,): value for node in topology.nodes} for name, value in (sound | changed).items()}
    server = {"pool": GIB, "data": 3 * GIB, "max_connections": 151, "refused_per_second": 0} | (database or {})
    rows = {(node, 80): (web or {}).get(node, traffic()) for node in topology.web["shop"].nodes}
    return Measurements(
        topology, 600, defaultdict(dict, figures), rows, dict.fromkeys(("db1", "db2", "db3"), server)
    )


def look(workspace, **changed):
    return survey(workspace, measurements(workspace, **changed), 600, SETTINGS_KINDS)


def test_a_sound_cluster_gets_no_proposal_and_no_note(open_cluster):
    found = look(open_cluster())
    assert (found.proposals, found.notes) == ([], [])


BOTH = ("web1", "web2")


@pytest.mark.parametrize(
    ("changed", "change"),
    [
        ({"refused": 3}, "raise max_connections from 151 to 350"),
        ({"database": {"refused_per_second": 2}}, "raise max_connections from 151 to 350"),
        ({"connected": 140}, "raise max_connections from 151 to 350"),
        ({"sessions": 3900}, "raise max_connections from 4000 to 8000"),
        ({"page_reads": 50_000}, "raise innodb_buffer_pool_size from 1024M to 3840M"),
        ({"page_reads": 50_000, "free_memory": 2 * GIB}, "raise innodb_buffer_pool_size from 1024M to 2048M"),
        ({"evicted_keys": 900, "misses": 4000}, "raise memory from 512m to 1g"),
        ({"web": {"web2": traffic(mean=0.25)}}, "set the weights web1 10, web2 2"),
        ({"web": dict.fromkeys(BOTH, traffic(concurrent=30))}, "raise php.workers from 10 to 20"),
    ],
)
def test_each_mistake_gets_one_change_that_the_file_accepts(open_cluster, changed, change):
    workspace = open_cluster(TOPOLOGY.replace("\n", "\r\n"))
    (proposal,) = look(workspace, **changed).proposals
    assert (proposal.change, proposal.by_hand) == (change, "")
    assert "# keep this\r\n" in prepare_values(workspace, proposal.values).new


@pytest.mark.parametrize(
    "changed",
    [
        {"page_reads": 50_000, "free_pages": GIB // 2},  # the pool is still filling
        {"page_reads": 50_000, "database": {"data": GIB // 2}},
        {"evicted_keys": 900},  # nobody misses these keys
        {"web": {"web1": traffic(mean=0.001), "web2": traffic(mean=0.005)}},
        {"web": dict.fromkeys(BOTH, traffic(concurrent=30)), "busy": 0.9},
    ],
)
def test_what_no_setting_would_improve_gets_no_proposal(open_cluster, changed):
    assert not look(open_cluster(), **changed).proposals


def test_weights_that_already_fit_stay(open_cluster):
    workspace = open_cluster(TOPOLOGY.replace("  db[1:3]", "  web1: {weight: 10}\n  web2: {weight: 1}\n  db[1:3]"))
    assert not look(workspace, web={"web2": traffic(mean=0.15)}).proposals


@pytest.mark.parametrize(
    ("changed", "text"),
    [
        ({"samples": 3}, "too little data: the period has fewer than 8 samples"),
        ({"page_requests": 10, "page_reads": 10}, "database main: too little data"),
        ({"web": {"web1": traffic(9), "web2": traffic(9, mean=1)}}, "too little data: 9 requests"),
        ({"page_reads": 50_000, "free_memory": 100 * MIB}, "no memory to spare"),
    ],
)
def test_what_cannot_be_judged_or_mended_gets_a_note(open_cluster, changed, text):
    found = look(open_cluster(), **changed)
    assert not found.proposals
    assert text in found.notes[0].text


def test_a_value_that_an_anchor_shares_is_left_to_the_user(open_cluster):
    text = TOPOLOGY.replace(
        "php: {}}", "php: &php {}}\n  blog: {nodes: [web1], port: 81, root: /srv/b, php: *php}"
    )
    (proposal,) = look(open_cluster(text), web=dict.fromkeys(BOTH, traffic(concurrent=30))).proposals
    assert "web.blog.php.workers would change too" in proposal.by_hand


@pytest.mark.parametrize(
    ("path", "value"),
    [(("caches", "pages", "persistence"), "log"), (("databases", "main", "settings", "sync_binlog"), 0)],
)
def test_a_setting_that_protects_data_cannot_be_written(open_cluster, path, value):
    with pytest.raises(ClusterError, match="cannot be changed"):
        prepare_values(open_cluster(), {path: value})


def scaled(open_cluster, *, added=False, bounds="{min: 2, max: 3}"):
    text = MACHINES.replace("php: {}", f"scale: {bounds}")
    if added:
        text = text.replace("web2]", "web2, shop-auto1]").replace("  db[1:3]", "  shop-auto1: {}\n  db[1:3]")
    return open_cluster(text), text


def server_changes(cluster, busy, peaks=()):
    workspace, text = cluster
    found = servers.findings(measurements(workspace, busy=busy), text, lambda _: peaks)
    return [(item.change, item.by_hand) for item in found if isinstance(item, Proposal)]


def test_servers_follow_the_use_within_the_bounds(open_cluster):
    assert server_changes(scaled(open_cluster), 0.9) == [("add the server shop-auto1, like web2", "")]
    assert server_changes(scaled(open_cluster, added=True), 0.9) == [
        ("add a server", "web.shop.scale allows 3 servers")
    ]
    assert server_changes(scaled(open_cluster, added=True), 0.4) == []
    assert server_changes(scaled(open_cluster, added=True), 0.1) == [("delete the server shop-auto1", "")]
    assert server_changes(scaled(open_cluster, added=True, bounds="{min: 3, max: 4}"), 0.1) == []


def test_a_server_that_the_user_made_is_never_deleted(open_cluster):
    assert server_changes(scaled(open_cluster, bounds="{min: 1, max: 3}"), 0.01) == []


def test_a_server_is_added_before_the_daily_peak_and_stays_for_it(open_cluster):
    pytest.importorskip("statsmodels")
    day = [0.3, 0.9, 1.8, 1.0, 0.4, 0.2]  # the work of 1.8 servers
    peaks = [day[block % BLOCKS_PER_DAY] + 0.02 * math.sin(block) for block in range(10 * BLOCKS_PER_DAY + 1)]
    assert server_changes(scaled(open_cluster), 0.15, peaks) == [("add the server shop-auto1, like web2", "")]
    assert server_changes(scaled(open_cluster, added=True), 0.1, peaks) == []
    assert server_changes(scaled(open_cluster), 0.15, peaks[:-3]) == []  # the next peak is 20 hours away


@pytest.mark.parametrize(
    ("after", "result"),
    [
        (traffic(mean=0.02), "helped"),
        (traffic(mean=0.055), "no_effect"),
        (traffic(mean=0.1), "harmed"),
        (traffic(mean=0.02, failed=100), "harmed"),
        (traffic(500, mean=0.02), "unclear"),
        (traffic(0), "unclear"),
    ],
)
def test_verdicts(open_cluster, after, result):
    workspace = open_cluster()
    before = measurements(workspace, web=dict.fromkeys(BOTH, traffic(concurrent=30)))
    (proposal,) = survey(workspace, before, 600, ["workers"]).proposals
    verdict = judge(proposal, before, measurements(workspace, web=dict.fromkeys(BOTH, after)))
    assert (verdict.result, verdict.keeps) == (result, result in ("helped", "no_effect"))


def test_a_pause_is_stored_and_ends(tmp_path, monkeypatch):
    proposal, memory = Proposal("workers", "web shop", "", "", ""), Memory()
    memory.pause(proposal, "requests took longer")
    memory.save(tmp_path)
    assert "requests took longer" in Memory.load(tmp_path).pause_reason(proposal)
    later = time.time() + 8 * 86400
    monkeypatch.setattr(time, "time", lambda: later)
    assert not Memory.load(tmp_path).pause_reason(proposal)


@pytest.mark.parametrize("option", ["--watch=5m", "--force", "--yes"])
def test_an_option_of_apply_is_not_dropped_silently(open_cluster, capsys, option):
    with pytest.raises(SystemExit, match="2"):
        main(["tune", str(open_cluster().paths.topology), option])
    assert "has no effect without --apply" in capsys.readouterr().err


@pytest.mark.parametrize(("other", "proposed"), [(9, True), (3, False)])
def test_a_queue_at_one_server_needs_workers_only_if_the_other_is_busy_too(open_cluster, other, proposed):
    web = {"web1": traffic(concurrent=40), "web2": traffic(concurrent=other)}
    kinds = [proposal.kind for proposal in look(open_cluster(), web=web).proposals]
    assert ("workers" in kinds) == proposed
