"""The declarations of Kubernetes, its status, and what it refuses."""

import json
from datetime import UTC, datetime

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.status import QueryResults
from cluster_cli.control.kubernetes.upgrade import refuse_unsafe_step
from cluster_cli.operations.rolling.version_upgrade import with_version
from cluster_cli.render.load import parse
from cluster_cli.services.kubernetes import precheck, status
from cluster_cli.services.kubernetes.configuration import configuration
from cluster_cli.services.kubernetes.network import pod_subnets
from cluster_node.kubernetes.versions import default_etcd
from tests.paths import ROOT

TEXT = (ROOT / "tests/golden/inventories/kubernetes.yml").read_text()
TOPOLOGY, CONTROL_PLANE = parse(TEXT), ["n1", "n2", "n3"]


def described(etcd: str = "3.5.16", members=CONTROL_PLANE, **replies: dict | None) -> status.KubernetesRow:
    """Return the status of a healthy cluster, but for these replies. None stands for a node that is down."""
    nodes = {node: {"ready": True, "cordoned": False} for node in TOPOLOGY.nodes}
    server = {"servers": {"kube-apiserver": True}, "members": members, "dns": 2, "nodes": nodes}
    healthy = {node: server | {"etcd": {"state": "follower", "version": etcd}} for node in CONTROL_PLANE}
    outcomes = {
        node: {
            "kubernetes": Outcome(255, "", "")
            if row is None
            else Outcome(0, json.dumps({"version": "1.33.4"} | row), "")
        }
        for node, row in (healthy | {"n4": {}} | replies).items()
    }
    return status.describe(QueryResults(TOPOLOGY, (), outcomes, datetime.now(UTC)))


def problems(row: status.KubernetesRow) -> list[str]:
    document = {"kubernetes": row, "nodes": {node: {"reachable": True} for node in TOPOLOGY.nodes}}
    return [problem.text for problem in status.problems(TOPOLOGY, document)]


def test_status_counts_the_failures_that_the_control_plane_survives() -> None:
    assert (described()["may_fail"], problems(described())) == (1, [])
    row = described(n1={"servers": {"kube-apiserver": False}})
    assert (row["writable"], row["may_fail"]) == (True, 0)
    assert problems(row) == ["n1: etcd does not work", "n1: kube-apiserver does not work"]


def test_a_member_that_was_left_behind_is_a_problem_and_costs_a_spare_vote() -> None:
    row = described(members=[*CONTROL_PLANE, "old"])
    assert (row["may_fail"], problems(row)) == (0, ["etcd still has the member old"])


def test_nodes_are_not_called_unready_while_no_api_answers() -> None:
    row = described(**{node: {"servers": {"kube-apiserver": False}} for node in CONTROL_PLANE})
    assert "the API of Kubernetes accepts no writes" in problems(row)
    assert not [text for text in problems(row) if "not ready" in text]
    assert row["nodes"]["n4"]["ready"] is None


@pytest.mark.parametrize(
    ("version", "running_etcd", "tag", "reason"),
    [
        ("1.35.0", "3.6.5", "", "upgrade to 1.34 first"),
        ("1.33.3", "3.5.21", "", "cannot go back"),
        ("1.34.3", "3.5.21", "", "must start from 3.5.26"),
        ("1.33.5", "3.6.5", "", "etcd cannot go back"),
        ("1.34.3", "3.5.26", "", ""),
        ("1.34.3", "3.5.16", "3.5.16-0", ""),
        ("1.33.10", "3.5.21", "", ""),
    ],
)
def test_unsafe_upgrades_are_refused(version: str, running_etcd: str, tag: str, reason: str) -> None:
    arguments = described(running_etcd), version, tag or default_etcd(version)
    if not reason:
        assert refuse_unsafe_step(*arguments) is None
        return
    with pytest.raises(ClusterError) as refusal:
        refuse_unsafe_step(*arguments)
    assert reason in refusal.value.why


def test_no_upgrade_begins_while_a_node_is_silent() -> None:
    with pytest.raises(ClusterError, match="the version of n4 is not known"):
        refuse_unsafe_step(described(n4=None), "1.33.5", "3.5")


def test_an_upgrade_changes_only_the_version_in_the_file() -> None:
    text = TEXT.replace("version: 1.33.4", 'version: "1.33.4" # pinned')
    assert with_version("kubernetes", "1.34.3", text) == TEXT.replace(
        "version: 1.33.4", "version: 1.34.3 # pinned"
    )
    assert with_version("kubernetes", "1.33.4", text) == text


def test_own_documents_extend_the_configuration() -> None:
    own = "{kind: ClusterConfiguration, apiServer: {extraArgs: [{name: event-ttl, value: 2h}]}}"
    topology = parse(TEXT.replace("  through:", f"  kubeadm: '{own}'\n  through:"))
    names = [row["name"] for row in configuration(topology, topology.kubernetes)[0]["apiServer"]["extraArgs"]]
    assert (names[0], names[-1]) == ("encryption-provider-config", "event-ttl")


def test_a_nodes_pods_keep_their_subnet_when_another_node_leaves() -> None:
    before = pod_subnets(TOPOLOGY, TOPOLOGY.kubernetes)
    smaller = TOPOLOGY.kubernetes.model_copy(update={"control_plane": ("n3",)})
    assert pod_subnets(TOPOLOGY, smaller) == {node: before[node] for node in ("n3", "n4")}


def check(**changes: dict) -> None:
    usual = {"authority": "OURS\n", "others": [], "votes": False, "takes_pods": False}
    answers = {node: usual | {"votes": node in CONTROL_PLANE} for node in TOPOLOGY.nodes}
    answers |= {node: usual | change for node, change in changes.items()}
    precheck.check(TOPOLOGY, answers, {precheck.AUTHORITY: ["KEY\nOURS\n"]})


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"n4": {"authority": "THEIRS"}}, "n4 belongs to another cluster"),
        ({"n4": {"authority": "", "others": ["/var/lib/rancher/k3s"]}}, "n4 belongs to another cluster"),
        ({"n2": {}, "n3": {}, "a": {"votes": True}, "b": {"votes": True}}, "lose its majority without a and b"),
        ({"a": {"takes_pods": True}}, "a has left `kubernetes`, but was not drained"),
    ],
)
def test_harmful_runs_are_refused(changes: dict, message: str) -> None:
    with pytest.raises(ClusterError, match=message):
        check(**changes)


def test_one_member_can_be_exchanged_and_other_clusters_on_other_nodes_do_not_matter() -> None:
    assert check(n3={"authority": ""}, a={"votes": True}, b={"authority": "THEIRS", "takes_pods": True}) is None
