"""The status of Ceph, what it refuses, and how its disks are edited."""

import json
import uuid
from contextlib import nullcontext
from datetime import UTC, datetime

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.status import QueryResults
from cluster_cli.operations.existing.disks import new_disks
from cluster_cli.render.load import parse
from cluster_cli.render.node_edits.disks import with_osd_disks
from cluster_cli.render.node_edits.removing import remove
from cluster_cli.services.ceph import precheck, service, status
from cluster_cli.services.ceph.variables import layout
from cluster_cli.topology.ceph_nodes import failure_domain
from cluster_cli.topology.templates import render_template
from cluster_node.ceph import osds
from cluster_node.ceph.existing import label
from cluster_node.ceph.status import groups
from cluster_node.ceph.tools import Changes
from tests.paths import ROOT

TEXT = (ROOT / "tests/golden/inventories/ceph.yml").read_text()
TOPOLOGY = parse(TEXT)
DISK, NAME = "/dev/disk/by-path/pci-0000:00:1f.2-ata-2", "pci-0000:00:1f.2-ata-2"
OSDS = [{"id": number, "node": f"c{number + 1}", "up": True} for number in range(3)]
VIEW = {"health": "HEALTH_OK", "checks": {}, "quorum": ["c1", "c2", "c3"], "manager": "c1", "osds": OSDS}
CLEAN = {"is_foreign": False, "fsid": "", "monitor_address": "", "runs_monitor": False, "runs_osds": False}
CLEAN["images"] = []


def problems(view, silent=()):
    outcomes = {
        row["node"]: {
            "ceph": Outcome(255, "", "")
            if row["node"] in silent
            else Outcome(0, json.dumps({"disks": {NAME: row["id"]}, "gateway": True} | view), "")
        }
        for row in OSDS
    }
    document = {
        "ceph": status.describe(QueryResults(TOPOLOGY, (), outcomes, datetime.now(UTC))),
        "nodes": {node: {"reachable": node not in silent} for node in TOPOLOGY.nodes},
    }
    return [problem.text for problem in status.problems(TOPOLOGY, document)]


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, []),
        ({"checks": {"OSD_FLAGS": "1 node has noout"}}, []),  # c3 is drained
        ({"checks": {"OSD_FULL": "1 full osd(s)"}}, ["Ceph: 1 full osd(s)"]),
        ({"manager": None}, ["Ceph has no active manager, so its health is not known"]),
        (
            {"osds": [OSDS[0] | {"up": False}, *OSDS[1:]]},
            [f"c1: osd.0 on {DISK} is down; if the disk is lost, use `cluster disk replace`"],
        ),
    ],
)
def test_status_names_each_problem(changes, expected):
    assert problems({"cluster": VIEW | changes}) == expected


def test_status_tells_a_lost_quorum_from_monitors_that_cannot_be_asked():
    assert problems({}, silent=("c1", "c2")) == ["Ceph's monitors have no quorum"]
    assert problems({}, silent=("c1", "c2", "c3"))[0].startswith("unknown whether Ceph works")


@pytest.mark.parametrize(
    ("answers", "message"),
    [
        ({"web": {"is_foreign": True}}, "web belongs to another Ceph cluster"),
        ({"c1": {"fsid": "other"}}, "c1 has the data of a Ceph cluster whose secrets are not here"),
        ({"c1": {"images": ["data"]}}, "c1 still uses the image data"),
        ({"web": {"runs_osds": True}}, "web has left `ceph.osds`, but still stores data"),
        ({"c1": {"runs_monitor": True, "monitor_address": "10.0.0.31"}}, "cannot change its address"),
        (
            {"web": {"runs_monitor": True}, "c1": {"runs_monitor": True, "monitor_address": "10.0.3.31"}},
            "Ceph would lose its quorum without web",
        ),
    ],
)
def test_a_harmful_run_is_refused(answers, message):
    precheck.check(TOPOLOGY, dict.fromkeys(answers, CLEAN | {"fsid": "ours"}), {"ceph_fsid": ["ours"]})
    with pytest.raises(ClusterError, match=message):
        precheck.check(TOPOLOGY, {node: CLEAN | row for node, row in answers.items()}, {"ceph_fsid": ["ours"]})


@pytest.mark.parametrize(
    ("fsid", "secrets", "found"), [("ours", ["ours"], []), ("other", ["ours"], [1]), ("", [], [1])]
)
def test_only_an_osd_with_the_clusters_id_is_its_own(fsid, secrets, found):
    report = {"device": "/dev/sdb", "size": 1, "signatures": [["ceph_bluestore", fsid]], "obstacle": ""}
    disks = new_disks(list(service.disks(TOPOLOGY)), {"c1": {DISK: report}}, {"ceph_fsid": secrets})
    assert [len(disk.found) for disk in disks] == found


def test_the_label_of_a_disk_names_its_osd_and_its_cluster(tmp_path):
    osd, fsid, disk = str(uuid.uuid4()), str(uuid.uuid4()), tmp_path / "disk"
    disk.write_bytes(f"bluestore block device\n{osd}\n\2\1\n\0ceph_fsid$\0\0\0{fsid}\n".encode())
    assert (label(str(disk)), label(str(tmp_path / "missing"))) == ((osd, fsid), ("", ""))


def test_copies_are_at_different_sites_only_if_there_are_enough():
    assert (failure_domain(TOPOLOGY), failure_domain(parse(TEXT.replace("west", "south")))) == ("site", "node")


@pytest.mark.parametrize(
    ("store", "refused"),
    [
        ("{path: /srv/backup}", False),
        ("{path: /srv/uploads/backup}", True),
        ("{s3: {endpoint: 'https://10.0.0.100:9000', bucket: old, access_key_id: a, secret_access_key: b}}", True),
        (
            "{s3: {endpoint: 'https://10.0.9.100:9000', bucket: old, access_key_id: a, secret_access_key: b}}",
            False,
        ),
    ],
)
def test_backups_only_in_the_clusters_own_ceph_are_refused(store, refused):
    backup = "backup: {files: {site: {nodes: [c2], paths: [/etc]}}, nodes: [%s], stores: {web: %s}}\n"
    with pytest.raises(ClusterError) if refused else nullcontext() as refusal:
        parse(TEXT + backup % ("web", store))
    assert not refused or "own Ceph" in refusal.value.problems[0][1].message
    parse(TEXT + backup % ("web, c1", store))


@pytest.mark.parametrize("own", ["", "osd_disks: [%s]", "osd_disks:\n    - %s # bay 2"])
@pytest.mark.parametrize(("old", "expected"), [("", (DISK, "/dev/vg/new")), (DISK, ("/dev/vg/new",))])
def test_a_change_of_disks_affects_one_node_and_keeps_comments(own, old, expected):
    text = TEXT.replace("c1: {site: north}", f"c1:\n    site: north\n    {own.replace('%s', json.dumps(DISK))}")
    changed = with_osd_disks(text, "c1", [DISK], old, "/dev/vg/new")
    assert [node.osd_disks for node in parse(changed).nodes.values()][:2] == [expected, (DISK,)]
    assert ("# bay 2" in changed) == ("# bay 2" in text)
    assert with_osd_disks(changed, "c1", expected, old, "/dev/vg/new") == changed


def test_a_node_leaves_a_range_whose_other_nodes_also_have_their_own_entries():
    text = TEXT.replace("c[1:3]", "c[1:4]").replace("  web:", "  c4: {site: south}\n  web:")
    nodes = parse(remove(text.replace("[c1, c2]", "[c1, c3]"), "c2")).nodes
    assert [(name, str(node.address), node.site, node.osd_disks) for name, node in nodes.items()][:2] == [
        ("c1", "10.0.0.31", "north", (DISK,)),
        ("c3", "10.0.0.33", "west", (DISK,)),
    ]


def test_a_lab_node_can_give_up_its_last_disk():
    text = render_template("ceph", "store").replace("ceph[1:3]", "ceph[1:4]")
    emptied = with_osd_disks(text, "ceph4", ["/dev/disk/by-id/lab-a"], "/dev/disk/by-id/lab-a", "")
    assert parse(emptied).nodes["ceph4"].osd_disks == ()


def test_only_unlisted_osds_lose_their_weight(monkeypatch):
    rows = [
        {"id": number, "name": f"osd.{number}", "node": node, "status": "up", "crush_weight": 1, "reweight": 1}
        for number, node in enumerate(("c1", "c1", "c2", "gone", ""))
    ]
    monkeypatch.setattr(osds, "all_osds", lambda: rows)
    monkeypatch.setattr(osds, "disk_ids", lambda _: {DISK: 0})
    settings = {"node": "c1", "leaving": False, "is_first": True, "cluster": {"sites": {"c1": None, "c2": None}}}
    osds.weigh(settings, changes := Changes(dry=True))
    assert [text.split()[4] for text in changes.actions] == ["osd.1", "osd.3"]


def test_placement_groups_are_counted_by_what_they_mean_for_clients():
    states = {"active+clean": 8, "active+undersized+degraded": 4, "undersized+peered": 2, "active+recovering": 1}
    pg_map = {"num_pgs": 15, "pgs_by_state": [{"state_name": key, "count": it} for key, it in states.items()]}
    assert groups(pg_map) == {"total": 15, "inactive": 2, "unclean": 7, "moving": 1}


@pytest.mark.parametrize(("sites", "replaces"), [("abc", False), ("abcd", True), ("aabc", False), ("aaab", True)])
def test_a_lost_site_is_replaced_if_the_copies_have_a_place_without_it(sites, replaces):
    nodes = {
        f"c{n}": {"address": f"192.0.2.1{n}", "site": site, "osd_disks": [DISK]} for n, site in enumerate(sites)
    }
    section = {"monitors": ["c0", "c1", "c2"], "osds": list(nodes)}
    document = {"name": "a", "provider": "existing", "system": {"release": "trixie"}}
    topology = parse(
        json.dumps(document | {"network": {"subnet": "192.0.2.0/24"}, "nodes": nodes, "ceph": section})
    )
    options = layout(topology)["options"]["global"]
    assert (options.get("mon_osd_down_out_subtree_limit") == "region") == replaces
    assert not [name for name in options if "blocklist" in name]
