"""Tests for the plans and the status of a share that has two sites."""

from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.site_reports import Reports
from cluster_cli.control.shares import copies
from cluster_cli.control.shares.control import ShareSite
from cluster_cli.control.sites import promote, switch
from cluster_cli.control.table import find_site_targets
from cluster_cli.render.load import parse
from cluster_cli.render.sites import site_risks
from cluster_cli.services.sites import status
from cluster_cli.services.sites.precheck import refuse_existing_data
from cluster_cli.topology.site_pairs import share_pairs
from cluster_node.glusterfs.marks import Mark
from cluster_node.sites.record import Record
from cluster_node.sites.state import NodeState, Receiver

TOPOLOGY = parse((Path(__file__).parents[3] / "golden/inventories/share-sites.yml").read_text())
WEST = ShareSite("uploads-west", TOPOLOGY.shares["uploads-west"], SimpleNamespace(topology=TOPOLOGY))
MARK, RECEIVER = Mark("uploads", 0, "line"), Receiver("east1", True, True)


def site_states(name, **facts):
    return {
        node: NodeState(node, name, 0, True, may_write=True, **facts) for node in TOPOLOGY.shares[name].members
    }


def reports(states):
    nodes, record = [*states, "witness1"], Record("uploads", step=1, alone=False, lease="witness1 10")
    return Reports(share_pairs(TOPOLOGY)["uploads"], frozenset(nodes), dict.fromkeys(nodes, record), states, {})


EAST, COPY = site_states("uploads", writable=True, mark=MARK), {"mark": replace(MARK, copied=1.0), "delay": 42.0}
HEALTHY = reports(EAST | site_states("uploads-west", receiver=RECEIVER, copy_seconds=3.0, **COPY))
FIRST_COPY = reports(EAST | site_states("uploads-west", receiver=RECEIVER))


@pytest.fixture
def plan(monkeypatch):
    def make_plan(module, state):
        monkeypatch.setattr(module, "read_reports", lambda _: state)
        return module.make_plan(WEST)

    return make_plan


def test_a_switch_says_how_long_the_writes_will_stop(plan):
    assert plan(switch, HEALTHY).evidence[-1].endswith("the last copy took 3 s")


def test_a_promotion_says_what_is_missing(plan):
    result = plan(promote, reports(site_states("uploads-west", **COPY)))
    assert "since the last complete copy, which began 42 s ago" in result.evidence[-2]
    assert result.details["protection"] is promote.Protection.LEASE


@pytest.mark.parametrize("module", [switch, promote])
def test_a_site_without_a_complete_copy_cannot_become_active(plan, module):
    with pytest.raises(ClusterError, match=r"no complete copy|never had a copy"):
        plan(module, FIRST_COPY)


@pytest.mark.parametrize(
    ("found", "texts"),
    [
        (HEALTHY, []),
        (FIRST_COPY, ["uploads-west is still copying the files of uploads"]),
        (reports(EAST), ["uploads-west does not follow uploads: none of its nodes answers"]),
    ],
)
def test_the_status_names_the_problem(found, texts):
    document = {"sites": {"uploads": status.describe_pair(found)}}
    assert [problem.text for problem in status.problems(TOPOLOGY, document)] == texts


def test_a_share_with_files_cannot_become_a_second_site():
    refuse_existing_data(TOPOLOGY, {"west1": {"shares": ["other"]}, "east1": {"shares": ["uploads"]}}, {})
    with pytest.raises(ClusterError, match="uploads-west has data of its own"):
        refuse_existing_data(TOPOLOGY, {"west1": {"shares": ["uploads-west"]}}, {})


def test_a_site_name_selects_the_share_and_no_site_is_a_risk():
    assert [target.live for target in find_site_targets(WEST.workspace, "site-switch", "west")] == [WEST]
    assert site_risks(TOPOLOGY) == []


def test_the_hook_gets_the_address_for_nfs():
    assert WEST.hook_variables()["CLUSTER_ADDRESS"] == "10.89.1.101"


def test_the_list_of_saved_files_is_short_and_printable():
    lines = list(copies.summary_lines(WEST, {"/saved/1": ["\x1b[2J", *map(str, range(30))]}))
    assert lines[:2] == ["31 files in /saved/1 on west1, west2", "  '\\x1b[2J'"]
    assert lines[-1].startswith("  and 11 more")
