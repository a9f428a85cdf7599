"""`cluster status` and the metrics of Pacemaker. The XML files are output of crm_mon 2.1.5."""

import json
from pathlib import Path

import pytest

from cluster_cli.base.outcome import NOT_RUN, Outcome
from cluster_cli.render.load import parse
from cluster_cli.services.pacemaker import status
from cluster_cli.services.pacemaker.members import can_run
from cluster_node.pacemaker.metrics import samples
from cluster_node.pacemaker.state import parse_links, parse_monitor

TOPOLOGY = """
name: shop
provider: podman
network: {subnet: 192.0.2.0/24}
nodes: {n1: {}, n2: {}, n3: {}}
pacemaker:
  nodes: [n1, n2]
  quorum_device: n3
  fencing: {ipmi: {}}
  resources:
    state: {agent: "ocf:pacemaker:Stateful", clone: {promotable: true}}
    mark: {agent: "ocf:heartbeat:Dummy"}
  groups:
    web: {address: 192.0.2.100, resources: [mark], service: nginx}
"""
FENCED, REFUSED = (Path(__file__).with_name(f"{name}.xml").read_text() for name in ("fenced", "refused"))
ONLINE = 'online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false"'
UNCLEAN = ONLINE.replace('online="true"', 'online="false"').replace('unclean="false"', 'unclean="true"')
FAILED = '<fence_event action="reboot" target="n2" status="failed" exit-reason="Timeout" completed="2030-01-01"/>'
UNFENCED = FENCED.replace(f'id="30663" {ONLINE}', f'id="30663" {UNCLEAN}').replace(
    "<fence_history>", f"<fence_history>{FAILED}"
)


def view(text, **more):
    return {**parse_monitor(text), "links": {}, "quorum_device": True, **more}


def examine(n1, n2, text=TOPOLOGY):
    topology = parse(text)
    outcomes = {
        node: NOT_RUN if row is None else Outcome(0, json.dumps(row), "") for node, row in (("n1", n1), ("n2", n2))
    }
    document = {
        "pacemaker": status.describe_cluster(topology, outcomes),
        "resource_groups": status.describe_groups(topology, outcomes),
    }
    return document, [*status.problems(topology, document), *status.group_problems(topology, document)]


def test_a_past_fencing_is_shown_but_is_no_problem():
    document, problems = examine(view(FENCED), view(FENCED))
    assert (problems, document["resource_groups"]["web"]["primary"]) == ([], "n2")
    assert list(status.rows(document["pacemaker"]))[1:] == [
        ("clone state-clone", "running on n1, n2 (promoted)"),
        ("group web", "running on n2"),
        ("fencing", "reboot of n1: done by n2, 2027-01-02 21:32:04"),
    ]


def test_a_failed_fencing_comes_first_with_its_reason():
    document, problems = examine(view(UNFENCED), None)
    assert (
        problems[0].text == "n2 could not be fenced (Timeout), so Pacemaker starts none of its resources elsewhere"
    )
    assert problems[0].command.endswith("cluster exec -n n1 -- stonith_admin --confirm n2")
    assert document["resource_groups"]["web"]["primary"] is None
    found = list(samples(view(UNFENCED), "n1"))
    assert ("fencing_failed", {"node": "n2", "reason": "Timeout"}, 1) in found
    assert ("resource_running", {"resource": "web"}, False) in found


def test_an_agent_that_refuses_its_parameters_is_named():
    document, problems = examine(view(REFUSED), view(REFUSED))
    assert [problem.text.partition(";")[0] for problem in problems] == [
        "resource web is stopped",
        "probe of mark failed on n1: invalid parameter",
        "probe of mark failed on n2: invalid parameter",
    ]
    assert not can_run("web", document, "n1")


@pytest.mark.parametrize(
    ("reply", "text"), [(None, "unknown whether it has a quorum"), (view(""), "has no quorum")]
)
def test_unknown_is_not_down(reply, text):
    assert [text in problem.text for problem in examine(reply, reply)[1]] == [True]


def test_a_group_on_two_nodes_is_a_problem():
    other_side = view(
        FENCED.replace('<node name="n2" id="30663" cached', '<node name="n1" id="16487" cached'), quorum=False
    )
    assert [problem.text for problem in examine(other_side, view(FENCED))[1]] == [
        "group web runs on several nodes: n1, n2"
    ]


def test_resources_are_compared_with_the_topology():
    document, problems = examine(view(FENCED), view(FENCED), TOPOLOGY.replace("    state:", "    other:"))
    assert document["pacemaker"]["added_by_hand"] == ["state-clone"]
    assert [problem.text for problem in problems] == ["Pacemaker does not have other yet"]


def test_one_broken_link_of_two_is_a_problem():
    keys = "".join(f"nodelist.node.{n}.name (str) = n{n}\nnodelist.node.{n}.nodeid (u32) = {n}0\n" for n in (1, 2))
    links = parse_links(
        f"{keys}runtime.votequorum.this_node_id (u32) = 10",
        "\n".join(
            f"stats.knet.node{n}0.link{link}.connected (u8) = {1 - link}" for n in (1, 2) for link in (0, 1)
        ),
    )
    [problem] = examine(view(FENCED, links=links), view(FENCED))[1]
    assert problem.text == "n1 does not reach n2 over the network `management`"
