"""The configuration of Slurm, its status, what it refuses, and how drills and benchmarks are judged."""

import json
from datetime import UTC, datetime

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.status import QueryResults
from cluster_cli.control.slurm import bench as compute
from cluster_cli.control.slurm.drill import unsaved
from cluster_cli.operations.bench.report import compute_html
from cluster_cli.render.load import parse
from cluster_cli.services.shares.stores import stores as share_stores
from cluster_cli.services.slurm import precheck, rules, status
from cluster_cli.services.slurm.configuration import mpi_lines, slurm_lines
from cluster_cli.topology.slurm import Mail
from cluster_node.slurm.tools import OPERATOR_REASON
from tests.paths import ROOT

TEXT = (ROOT / "tests/golden/inventories/slurm.yml").read_text()
TOPOLOGY = parse(TEXT)
IDLE = {"state": "idle", "reason": ""}
CONTROLLER = {"controller": True, "active": "n1", "accounting": True, "nodes": {"n3": IDLE, "n4": IDLE}}


def problems(topology=TOPOLOGY, **replies):
    """Return the problems of a healthy cluster, but for these replies. None stands for a node that is down."""
    replies = {"n1": CONTROLLER, "n2": CONTROLLER, "n3": {}, "n4": {}} | replies
    outcomes = {
        node: {"slurm": Outcome(255, "", "") if row is None else Outcome(0, json.dumps(row), "")}
        for node, row in replies.items()
    }
    row = status.describe(QueryResults(topology, (), outcomes, datetime.now(UTC)))
    nodes = {node: {"reachable": reply is not None} for node, reply in replies.items()}
    return [tuple(problem) for problem in status.problems(topology, {"slurm": row, "nodes": nodes})]


def test_an_own_line_replaces_the_clusters_line():
    assert [line for line in slurm_lines(TOPOLOGY, TOPOLOGY.slurm) if "DefMem" in line] == ["DefMemPerCPU=100"]


def test_mpi_uses_the_compute_network():
    assert "btl_tcp_if_include=10.89.172.0/24" in mpi_lines(TOPOLOGY, TOPOLOGY.slurm)


def test_a_stopped_controller_is_named_while_the_other_works():
    assert problems() == []
    second = CONTROLLER | {"active": "n2"}
    assert problems(n1=second | {"controller": False}, n2=second) == [
        ("n1: slurmctld does not answer", "cluster logs -n n1 -s slurmctld")
    ]


def test_slurm_is_not_called_down_if_no_controller_could_be_asked():
    ((text, _),) = problems(n1=None, n2=None)
    assert text.startswith("unknown whether Slurm accepts jobs")


def test_a_drain_is_a_problem_unless_the_topology_wants_it():
    drained = CONTROLLER | {"nodes": {"n3": IDLE, "n4": {"state": "drained", "reason": OPERATOR_REASON}}}
    wanted = parse(TEXT.replace("  n[1:4]: {}", "  n[1:3]: {}\n  n4: {drained: true}"))
    assert problems(n1=drained) == [(f"n4 gets no jobs: {OPERATOR_REASON}", "cluster up")]
    assert problems(wanted, n1=drained) == []
    assert problems(wanted) == [("n4 is drained, but still gets jobs", "cluster up")]


@pytest.mark.parametrize(
    ("node", "answer", "message"),
    [
        ("n4", {"foreign": "/etc/slurm/slurm.conf"}, "n4 belongs to another cluster"),
        ("n4", {"conflicts": ["the user researcher has the ID 1001"]}, "n4 cannot get the users"),
        ("n1", {"state": "/srv/old/slurm-state"}, "the queue of Slurm would be lost"),
        ("n1", {"runs_jobs": True}, "n1 has left its partitions"),
    ],
)
def test_a_harmful_run_is_refused(node, answer, message):
    well = {"foreign": "", "conflicts": [], "state": "/srv/files/slurm-state", "runs_jobs": False}
    precheck.check(TOPOLOGY, {"n4": well | {"runs_jobs": True}}, {})
    with pytest.raises(ClusterError, match=message):
        precheck.check(TOPOLOGY, {node: well | answer}, {})


@pytest.mark.parametrize(
    ("missing", "excused"),
    [(set(), True), ({5, 6, 7}, True), ({5, 7}, False), (set(range(5, 15)), True), (set(range(5, 16)), False)],
)
def test_a_drill_excuses_only_the_jobs_of_one_window(missing, excused):
    assert unsaved(range(30), set(range(30)) - missing) == (missing if excused else set())


def test_a_large_partition_gets_four_links_for_each_node():
    topology = parse(TEXT.replace("n[1:4]", "n[1:12]").replace("nodes: [n3, n4]", 'nodes: ["n[3:12]"]'))
    pairs = compute.pairs(topology, topology.slurm.compute_nodes)
    assert {sum(node in pair for pair in pairs) for node in topology.slurm.compute_nodes} == {4}
    assert compute.pairs(topology, ["n4"]) == []


def test_the_report_marks_a_slow_node_and_a_slow_link_and_shows_errors():
    nodes = [
        {"node": f"n{n}", "cores": n, "gflops": speed, "error": ""} for n, speed in ((1, 10), (2, 19), (3, 20))
    ]
    nodes.append({"node": "n4", "error": "<no hpcc>", "slow": False})
    links = [{"nodes": ["a", "b"], "latency_us": us, "mb_per_second": 900, "error": ""} for us in (20, 25, 90)]
    compute.judge(nodes, links)
    assert [row["slow"] for row in (*nodes, *links)] == [False, False, True, False, False, False, True]
    document = {"cluster": "a", "target": "slurm", "run": "r", "began": "2027-01-01T00:00:00Z", "passed": False}
    page = compute_html(document | {"nodes": nodes, "links": links, "skipped": {}})
    assert (page.count('<i class="bad"'), "&lt;no hpcc&gt;" in page) == (3, True)


def test_the_jobs_of_a_removed_or_smaller_partition_are_named():
    many = [[str(number), "researcher"] for number in range(1, 13)]
    answers = {
        "n1": {"jobs": {"old": None, "silent": None}},
        "n2": {"jobs": {"old": many, "main": [["20", "root"]], "idle": []}},
    }
    found = {loss.name.rpartition(".")[2]: loss.text for loss in precheck.losses(TOPOLOGY, answers)}
    assert found.keys() == {"old", "silent", "main"}
    assert found["old"].startswith("is removed or renamed, which would end 12 jobs: 1 (researcher), 2 ")
    assert found["old"].endswith("10 (researcher) and 2 more")
    assert found["main"] == "loses nodes, which would end 1 job: 20 (root)"
    assert "no controller says" in found["silent"]


@pytest.mark.parametrize(
    ("change", "is_refused"),
    [
        ({}, True),
        ({"mail": Mail(sender="slurm@example.com", server="mail.example.com")}, False),
        ({"config": "MailProg=/usr/bin/mail"}, False),
    ],
)
def test_mail_is_refused_unless_something_sends_it(change, is_refused):
    lines = list(slurm_lines(TOPOLOGY, TOPOLOGY.slurm.model_copy(update=change)))
    assert ("JobSubmitPlugins=lua" in lines) == is_refused
    assert sum(line.startswith("MailProg=") for line in lines) == 1


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ({"config": "JobSubmitPlugins=throttle"}, "the mail would be lost"),
        ({"mail": Mail(sender="a@example.com", server="mail", user="a")}, "a login needs"),
        ({"mail": Mail(sender="a@example.com", server="mail", user="a", password="b", tls=False)}, "in the clear"),
    ],
)
def test_settings_that_would_lose_mail_or_expose_its_password_are_refused(fields, message):
    [problem] = rules.check_mail(TOPOLOGY, TOPOLOGY.slurm.model_copy(update=fields))
    assert message in problem.message


def test_the_queue_is_left_out_of_the_backups_of_its_share():
    [store] = share_stores(TOPOLOGY)
    assert store.exclude == ("/srv/files/slurm-state",)
