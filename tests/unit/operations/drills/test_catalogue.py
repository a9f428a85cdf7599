"""The list of drills (fault injection tests) is derived from the topology.

The list shows which drills the cluster would not survive.
"""

from datetime import datetime
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.faults import Victim
from cluster_cli.operations.drills.catalogue import Drill, drills_document, list_drills, select_drills
from cluster_cli.operations.drills.consent import is_in_window, refuse_unrunnable
from cluster_cli.operations.drills.guard import remaining_leftovers
from cluster_cli.operations.drills.watch import Sample, find_state_changes
from cluster_cli.render.load import parse
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.slo import DrillWindow

TOPOLOGY = """
name: shop
provider: podman
nodes: {lb1: {}, lb2: {}, a: {}, b: {}, c: {}}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{address: 10.89.40.100}]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [a, b, c], port: 80}}
web: {shop: {nodes: [a, b, c]}}
databases:
  main: {nodes: [a, b, c], through: edge}
network: {subnet: 10.89.40.0/24}
"""


def all_drills(text: str = TOPOLOGY) -> tuple[Drill, ...]:
    return list_drills(parse(text))


def test_each_service_has_its_drills() -> None:
    names = {drill.name for drill in all_drills()}
    assert {"load-balancer/edge/node-killed", "web/shop/process-killed", "database/main/node-cut-off"} <= names
    assert all(
        row["needs_force"] == ""
        for row in drills_document(all_drills())["drills"]
        if row["drill"].endswith("/node-killed")
    )


def test_keepalived_has_only_process_level_faults() -> None:
    """The target `virtual-ips` has no node faults, because the load balancer on the same nodes already has them.

    If both had them, `--all` would inject each of those faults twice.
    """
    faults = {drill.fault.name for drill in all_drills() if drill.target.name == "virtual-ips/edge"}
    assert faults == {"process-killed", "process-stopped", "process-frozen", "configuration-broken", "split-brain"}


def test_a_blocked_port_of_a_load_balancer_needs_force() -> None:
    reasons = {drill.name: drill.needs_force for drill in all_drills()}
    assert "would not move" in reasons["load-balancer/edge/port-blocked"]
    assert reasons["database/main/port-blocked"] == reasons["web/shop/port-blocked"] == ""


def test_a_blocked_port_of_a_mysql_group_needs_force() -> None:
    catalogue = all_drills(
        TOPOLOGY.replace("through: edge", "through: edge, engine: mysql, mode: group_replication")
    )
    [drill] = select_drills(catalogue, ["database/main/port-blocked"], None, 1)
    assert "no other node would take over" in drill.needs_force


@pytest.mark.parametrize(
    ("database", "expected"),
    [
        ("engine: mysql, mode: group_replication", {"commits-hang"}),
        ("engine: mysql, mode: replication", {"primary-lost", "logins-blocked"}),
        ("mode: replication", {"primary-lost"}),
        ("mode: galera", set()),
    ],
)
def test_mode_specific_faults_need_force(database: str, expected: set[str]) -> None:
    catalogue = all_drills(TOPOLOGY.replace("through: edge", f"through: edge, {database}"))
    special = [
        drill for drill in catalogue if drill.fault.name in ("commits-hang", "primary-lost", "logins-blocked")
    ]
    assert {drill.fault.name for drill in special} == expected
    assert all(drill.needs_force for drill in special)


def test_backups_and_log_senders_have_drills() -> None:
    text = TOPOLOGY.replace("c: {}}", "c: {}, bak: {}}") + "logs: {nodes: [lb1]}\nbackup: {nodes: [bak]}"
    by_name = {drill.name: drill for drill in all_drills(text)}
    assert by_name["logs/sender/process-killed"].target.nodes == ("lb2",)
    assert by_name["backup/main/backup-killed"].runs_by_default
    assert by_name["backup/main/node-killed"].runs_by_default
    absent = {"logs/sender/node-killed", "backup/main/process-killed", "backup/main/two-nodes-killed"}
    assert not absent & set(by_name)


@pytest.mark.parametrize(("login", "expected"), [("", False), (", token: loki_token", True)])
def test_a_login_can_be_refused_only_if_the_shipper_has_a_secret(login: str, expected: bool) -> None:
    catalogue = all_drills(
        f'{TOPOLOGY}logs: {{nodes: [lb1], ship: {{loki: {{loki: "https://10.89.40.1"{login}}}}}}}'
    )
    names = {drill.fault.name for drill in catalogue if drill.target.name == "logs/shipper"}
    assert {"process-killed", "destinations-unreachable"} <= names
    assert ("login-refused" in names, "key-wrong" in names) == (expected, False)


def test_path_missing_applies_only_to_file_sets() -> None:
    files = "backup: {nodes: [bak], files: {site: {nodes: [a, b], paths: [/srv]}}}"
    catalogue = all_drills(TOPOLOGY.replace("c: {}}", "c: {}, bak: {}}") + files)
    assert [drill.name for drill in catalogue if drill.fault.name == "path-missing"] == [
        "backup/site/path-missing"
    ]


def test_a_repository_is_damaged_in_its_own_directory() -> None:
    text = TOPOLOGY.replace("c: {}}", "c: {}, bak: {}}") + "backup: {nodes: [bak], store: {path: /srv/copies}}"
    by_name = {drill.name: drill for drill in all_drills(text)}
    assert by_name["backup/main/repository-damaged"].target.repository == {"bak": "/srv/copies"}


@pytest.mark.parametrize(
    ("database", "expected"),
    [
        ("nodes: [a, b, c]", True),
        ("nodes: [a, b], arbiter: c", False),  # one more failure would leave writes only in memory
        ("nodes: [a, b, c], mode: replication", False),  # an empty node needs an operator
    ],
)
def test_only_one_of_three_galera_copies_can_be_lost(database: str, expected: bool) -> None:
    catalogue = all_drills(TOPOLOGY.replace("nodes: [a, b, c], through", f"{database}, through"))
    assert [bool(drill.needs_force) for drill in catalogue if drill.fault.name == "data-lost"] == [True] * expected


@pytest.mark.parametrize("database", ["nodes: [a, b, c]", "nodes: [a, b], arbiter: c"])
def test_cutting_all_links_includes_the_arbiter_and_needs_force(database: str, tmp_path: Path) -> None:
    """The link to the arbiter is cut too. Otherwise the arbiter would relay messages between the data nodes."""
    (tmp_path / "topology.yml").write_text(TOPOLOGY.replace("nodes: [a, b, c], through", f"{database}, through"))
    workspace = Workspace.open(tmp_path)
    [drill] = select_drills(list_drills(workspace.topology), ["database/main/all-links-cut"], None, 1)
    request = drill.fault.request(Victim(drill.target, workspace.host("a"), workspace))
    assert request["from"] == [workspace.host(node).address for node in ("b", "c")]
    assert (drill.runs_by_default, drill.survivable) == (False, False)


def test_corrupted_data_needs_a_takeover_only_where_the_nodes_elect_a_writer() -> None:
    replication = TOPOLOGY.replace("through: edge", "through: edge, mode: replication")
    cases = [
        select_drills(all_drills(text), ["database/main/data-corrupted"], None, 1)[0]
        for text in (TOPOLOGY, replication)
    ]
    assert [(bool(drill.needs_force), drill.survivable) for drill in cases] == [(True, True), (True, False)]


def test_there_are_no_data_faults_if_data_is_in_several_directories() -> None:
    catalogue = all_drills(
        TOPOLOGY.replace("through: edge", "through: edge, settings: {innodb_undo_directory: /undo}")
    )
    assert not [drill for drill in catalogue if drill.fault.name.startswith("data-")]


def test_stopping_all_log_receivers_needs_no_force() -> None:
    reasons = {drill.name: drill.needs_force for drill in all_drills(f"{TOPOLOGY}logs: {{nodes: [lb1]}}")}
    assert reasons["logs/receivers/process-stopped"] == ""


def test_a_node_fault_affects_all_services_of_the_node() -> None:
    """Killing two web nodes needs --force, because the database runs on them too and would lose its majority."""
    by_name = {drill.name: drill for drill in all_drills()}
    assert "database/main uses the same nodes" in by_name["web/shop/two-nodes-killed"].needs_force
    assert by_name["web/shop/process-killed"].needs_force == ""


def test_a_drill_that_requires_a_manual_failover_needs_force() -> None:
    replication = all_drills(TOPOLOGY.replace("through: edge", "through: edge, mode: replication"))
    assert not any(drill.target.name == "database/main" for drill in select_drills(replication, (), None, 1))
    selected = select_drills(replication, ["database/main/node-killed"], None, 1)
    with pytest.raises(ClusterError, match="needs --force") as caught:
        refuse_unrunnable(selected, force=False)
    assert "cluster failover" in caught.value.why
    refuse_unrunnable(selected, force=True)
    with pytest.raises(ClusterError, match="would not survive any drill") as caught:
        select_drills(replication, ["database/main"], None, 1)
    assert "cluster failover" in caught.value.why


def test_a_fault_that_harms_machines_needs_force() -> None:
    """On real machines, a wrong clock and a full disk need --force, and `--all` and `--random` never choose them.

    The test uses real machines in its topology, because these faults cannot be injected in a lab.
    """
    machines = TOPOLOGY.replace("podman", "existing")
    for number in range(1, 6):
        machines = machines.replace("{}", f"{{address: 10.89.40.{number}}}", 1)
    catalogue = all_drills(machines)
    harmful = {"database/main/clock-wrong", "database/main/disk-full", "web/shop/clock-wrong"}
    assert harmful <= {drill.name for drill in catalogue if drill.needs_force and not drill.impossible}
    assert not harmful & {drill.name for drill in select_drills(catalogue, (), None, 1)}
    assert not harmful & {drill.name for drill in select_drills(catalogue, (), 1000, 1)}


def test_random_drills_depend_only_on_the_seed() -> None:
    first, again, other = (
        [drill.name for drill in select_drills(all_drills(), (), 20, seed)] for seed in (7, 7, 8)
    )
    assert first == again != other


def test_a_wrong_name_gets_a_suggestion() -> None:
    with pytest.raises(ClusterError) as caught:
        select_drills(all_drills(), ["database/main/node-kiled"], None, 1)
    assert "database/main/node-killed" in caught.value.hint


def test_a_window_can_end_on_the_next_day() -> None:
    window = DrillWindow.model_validate({"days": ["sat"], "start": "23:00", "span": "3h"})
    saturday, sunday = (datetime(2026, 8, day, 1, 30) for day in (1, 2))
    assert is_in_window(window, sunday)
    assert not is_in_window(window, saturday)
    assert is_in_window(window, saturday.replace(hour=23))
    assert not is_in_window(window, sunday.replace(hour=2, minute=0))


def test_a_killed_drill_leaves_the_steps_that_were_not_undone() -> None:
    lines = ['["web1", {"what": "start", "node": "web1"}]\n', '["rows", {"what": "rows"}]\n', '["web1", null]\n']
    assert remaining_leftovers(lines) == {"rows": {"what": "rows"}}
    assert remaining_leftovers([*lines, '["web2", {"wha']) == {"rows": {"what": "rows"}}


def test_state_changes_of_nodes_are_described_in_chronological_order() -> None:
    samples = {
        "lb2": [
            Sample(1, {"holds": [], "servers": ["shop/a"]}),
            Sample(3, {"holds": ["10.0.0.1"], "servers": []}),
        ],
        "a": [Sample(1, {"writable": True}), Sample(2, {"writable": False}), Sample(2.5, {"writable": False})],
    }
    assert list(find_state_changes(samples, 1)) == [
        (2, "a", "accepts no writes"),
        (3, "lb2", "stops using shop/a"),
        (3, "lb2", "takes the virtual IP 10.0.0.1"),
    ]
