"""Drills (fault injection tests) on existing machines need a confirmation.

During a maintenance window, a drill needs a confirmation only if it is run with --force.
"""

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.drills.catalogue import Drill, list_drills, select_drills
from cluster_cli.operations.drills.consent import confirm_drills, refuse_unfit_client_node
from cluster_cli.render.load import parse
from cluster_cli.render.workspace import Workspace
from tests.conformance.examples import examples

TOPOLOGY = """
name: shop
provider: existing
network: {subnet: 10.0.0.0/24}
nodes: {a: {address: 10.0.0.1}, b: {address: 10.0.0.2}, c: {address: 10.0.0.3}}
databases: {main: {nodes: [a, b, c]}}
slo: {drills: {start: "00:00", span: 1d}}
"""


def workspace_and_drills() -> tuple[Workspace, list[Drill]]:
    topology = parse(TOPOLOGY)
    return Workspace(topology, None), select_drills(list_drills(topology), (), None, 1)  # type: ignore[arg-type]


def test_database_clients_need_a_node_with_the_driver() -> None:
    topology = parse(TOPOLOGY.replace("c: {", "web1: {address: 10.0.0.4}, c: {"))
    refuse_unfit_client_node(topology, "b")
    with pytest.raises(ClusterError, match="web1 cannot run database clients") as caught:
        refuse_unfit_client_node(topology, "web1")
    assert "--clients-on a" in caught.value.hint


def test_no_confirmation_is_needed_during_the_window() -> None:
    workspace, selected = workspace_and_drills()
    confirm_drills(workspace, selected, 15, force=False, yes=False)


def test_force_needs_a_confirmation_in_the_window_too() -> None:
    workspace, selected = workspace_and_drills()
    with pytest.raises(ClusterError, match="nothing was done") as caught:
        confirm_drills(workspace, selected, 15, force=True, yes=False)
    assert "database/main/node-killed" in caught.value.why
    assert f"and {len(selected) - 3} more drills" in caught.value.why
    confirm_drills(workspace, selected, 15, force=True, yes=True)


def test_a_drill_needs_a_confirmation_without_a_window() -> None:
    topology = parse(TOPOLOGY.partition("slo:")[0])
    with pytest.raises(ClusterError, match="nothing was done"):
        confirm_drills(Workspace(topology, None), workspace_and_drills()[1], 15, force=False, yes=False)  # type: ignore[arg-type]


def test_a_real_server_of_lvs_cannot_run_the_clients():
    topology = examples()["lvs"].topology
    refuse_unfit_client_node(topology, "lb2")
    with pytest.raises(ClusterError, match="web2 cannot measure edge/shop"):
        refuse_unfit_client_node(topology, "web2")
