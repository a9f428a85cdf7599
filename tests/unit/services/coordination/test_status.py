"""Tests for the state of coordination services in `cluster status`."""

import json

from cluster_cli.base.outcome import Outcome
from cluster_cli.services.coordination.status import describe_service, problems, rows
from cluster_cli.topology.coordination import Coordination
from cluster_cli.topology.model import Topology

SERVICE = Coordination(nodes=("n1", "n2", "n3"))
TOPOLOGY = Topology.model_construct()


def reply_with(node_state: str) -> Outcome:
    return Outcome(0, json.dumps({"state": node_state, "megabytes": 1}), "")


def test_a_service_with_three_working_nodes_tolerates_one_failure() -> None:
    status = describe_service(
        SERVICE, {"n1": reply_with("leader"), "n2": reply_with("follower"), "n3": reply_with("follower")}
    )
    assert (status["leader"], status["majority"], status["may_fail"]) == ("n1", True, 1)
    assert list(rows({"locks": status}))[0] == (
        "coordination locks",
        "1 more node can fail without stopping writes",
    )


def test_a_service_that_has_reached_its_quota_is_a_problem() -> None:
    full = Outcome(0, json.dumps({"state": "follower", "megabytes": 64, "full": True}), "")
    status = describe_service(SERVICE, {"n1": reply_with("leader"), "n2": full, "n3": reply_with("follower")})
    nodes = {node: {"reachable": True} for node in SERVICE.nodes}
    [problem] = problems(TOPOLOGY, {"coordination": {"locks": status}, "nodes": nodes})
    assert (status["full"], "quota" in problem.text) == (True, True)
    assert problem.command == "cluster exec -n n1 -- systemctl start cluster-etcd-defragment"


def test_a_lost_majority_is_reported_with_the_states_of_the_nodes() -> None:
    status = describe_service(
        SERVICE, {"n1": reply_with("without a majority"), "n2": Outcome(1, "", "etcd does not answer")}
    )
    nodes = {node: {"reachable": node != "n3"} for node in SERVICE.nodes}
    texts = [problem.text for problem in problems(TOPOLOGY, {"coordination": {"locks": status}, "nodes": nodes})]
    assert texts == [
        "coordination service locks has no majority, so it accepts no writes",
        "n1: etcd is without a majority",
        "n2: etcd does not answer",
    ]
