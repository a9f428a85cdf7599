"""The list of drills follows from the topology, and says which ones the cluster would not survive."""

from datetime import datetime
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.drills.catalogue import Drill, chosen, document, drills
from cluster_cli.operations.drills.consent import is_open, refuse
from cluster_cli.operations.drills.fault import Victim
from cluster_cli.operations.drills.guard import remaining
from cluster_cli.operations.drills.watch import Sample, changes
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


def known(text: str = TOPOLOGY) -> tuple[Drill, ...]:
    return drills(parse(text))


def test_each_service_has_its_drills() -> None:
    names = {drill.name for drill in known()}
    assert {"load-balancer/edge/node-killed", "web/shop/process-killed", "database/main/node-cut-off"} <= names
    assert all(
        row["needs_force"] == "" for row in document(known())["drills"] if row["drill"].endswith("/node-killed")
    )


def test_keepalived_has_only_the_faults_of_its_process() -> None:
    """Otherwise, `--all` would cause each fault of a load balancer twice."""
    own = {drill.fault.name for drill in known() if drill.target.name == "virtual-ips/edge"}
    assert own == {"process-killed", "process-stopped", "process-frozen", "configuration-broken", "split-brain"}


def test_a_blocked_port_of_a_load_balancer_needs_force() -> None:
    found = {drill.name: drill.needs_force for drill in known()}
    assert "would not move" in found["load-balancer/edge/port-blocked"]
    assert found["database/main/port-blocked"] == found["web/shop/port-blocked"] == ""


def test_a_blocked_port_of_a_mysql_group_needs_force() -> None:
    group = known(TOPOLOGY.replace("through: edge", "through: edge, engine: mysql, mode: group_replication"))
    [found] = chosen(group, ["database/main/port-blocked"], None, 1)
    assert "no other node would take over" in found.needs_force


@pytest.mark.parametrize(
    ("database", "expected"),
    [
        ("engine: mysql, mode: group_replication", {"commits-hang"}),
        ("engine: mysql, mode: replication", {"primary-lost", "logins-blocked"}),
        ("mode: replication", {"primary-lost"}),
        ("mode: galera", set()),
    ],
)
def test_the_faults_of_one_mode_need_force(database: str, expected: set[str]) -> None:
    found = known(TOPOLOGY.replace("through: edge", f"through: edge, {database}"))
    special = [drill for drill in found if drill.fault.name in ("commits-hang", "primary-lost", "logins-blocked")]
    assert {drill.fault.name for drill in special} == expected
    assert all(drill.needs_force for drill in special)


def test_backups_and_log_senders_have_drills() -> None:
    text = TOPOLOGY.replace("c: {}}", "c: {}, bak: {}}") + "logs: {nodes: [lb1]}\nbackup: {nodes: [bak]}"
    found = {drill.name: drill for drill in known(text)}
    assert found["logs/sender/process-killed"].target.nodes == ("lb2",)
    assert found["backup/main/backup-killed"].usual
    assert found["backup/main/node-killed"].usual
    absent = {"logs/sender/node-killed", "backup/main/process-killed", "backup/main/two-nodes-killed"}
    assert not absent & set(found)


@pytest.mark.parametrize(("login", "expected"), [("", False), (", token: loki_token", True)])
def test_a_login_can_be_refused_only_if_the_shipper_has_a_secret(login: str, expected: bool) -> None:
    found = known(f'{TOPOLOGY}logs: {{nodes: [lb1], ship: {{loki: {{loki: "https://10.89.40.1"{login}}}}}}}')
    names = {drill.fault.name for drill in found if drill.target.name == "logs/shipper"}
    assert {"process-killed", "destinations-unreachable"} <= names
    assert ("login-refused" in names, "key-wrong" in names) == (expected, False)


def test_path_missing_applies_only_to_file_sets() -> None:
    files = "backup: {nodes: [bak], files: {site: {nodes: [a, b], paths: [/srv]}}}"
    found = known(TOPOLOGY.replace("c: {}}", "c: {}, bak: {}}") + files)
    assert [drill.name for drill in found if drill.fault.name == "path-missing"] == ["backup/site/path-missing"]


def test_a_repository_is_damaged_in_its_own_directory() -> None:
    text = TOPOLOGY.replace("c: {}}", "c: {}, bak: {}}") + "backup: {nodes: [bak], store: {path: /srv/copies}}"
    found = {drill.name: drill for drill in known(text)}
    assert found["backup/main/repository-damaged"].target.repository == {"bak": "/srv/copies"}


@pytest.mark.parametrize(
    ("database", "expected"),
    [
        ("nodes: [a, b, c]", True),
        ("nodes: [a, b], arbiter: c", False),  # one more failure would leave writes only in memory
        ("nodes: [a, b, c], mode: replication", False),  # an empty node needs an operator
    ],
)
def test_only_one_of_three_galera_copies_can_be_lost(database: str, expected: bool) -> None:
    found = known(TOPOLOGY.replace("nodes: [a, b, c], through", f"{database}, through"))
    assert [bool(drill.needs_force) for drill in found if drill.fault.name == "data-lost"] == [True] * expected


@pytest.mark.parametrize("database", ["nodes: [a, b, c]", "nodes: [a, b], arbiter: c"])
def test_cutting_all_links_includes_the_arbiter_and_needs_force(database: str, tmp_path: Path) -> None:
    """An arbiter would otherwise relay the messages of the data nodes."""
    (tmp_path / "topology.yml").write_text(TOPOLOGY.replace("nodes: [a, b, c], through", f"{database}, through"))
    workspace = Workspace.open(tmp_path)
    [found] = chosen(drills(workspace.topology), ["database/main/all-links-cut"], None, 1)
    request = found.fault.request(Victim(found.target, workspace.host("a"), workspace))
    assert request["from"] == [workspace.host(node).address for node in ("b", "c")]
    assert (found.usual, found.survivable) == (False, False)


def test_corrupted_data_needs_a_takeover_only_where_the_nodes_elect_a_writer() -> None:
    replication = TOPOLOGY.replace("through: edge", "through: edge, mode: replication")
    found = [chosen(known(text), ["database/main/data-corrupted"], None, 1)[0] for text in (TOPOLOGY, replication)]
    assert [(bool(drill.needs_force), drill.survivable) for drill in found] == [(True, True), (True, False)]


def test_data_is_not_hidden_if_some_of_it_is_elsewhere() -> None:
    found = known(TOPOLOGY.replace("through: edge", "through: edge, settings: {innodb_undo_directory: /undo}"))
    assert not [drill for drill in found if drill.fault.name.startswith("data-")]


def test_stopping_all_log_receivers_needs_no_force() -> None:
    found = {drill.name: drill.needs_force for drill in known(f"{TOPOLOGY}logs: {{nodes: [lb1]}}")}
    assert found["logs/receivers/process-stopped"] == ""


def test_a_fault_of_a_node_counts_for_all_its_services() -> None:
    """Two of the web servers are also a majority of the database's nodes."""
    found = {drill.name: drill for drill in known()}
    assert "database/main uses the same nodes" in found["web/shop/two-nodes-killed"].needs_force
    assert found["web/shop/process-killed"].needs_force == ""


def test_a_drill_that_requires_a_manual_failover_needs_force() -> None:
    replication = known(TOPOLOGY.replace("through: edge", "through: edge, mode: replication"))
    assert not any(drill.target.name == "database/main" for drill in chosen(replication, (), None, 1))
    one = chosen(replication, ["database/main/node-killed"], None, 1)
    with pytest.raises(ClusterError, match="needs --force") as caught:
        refuse(one, force=False)
    assert "cluster failover" in caught.value.why
    refuse(one, force=True)
    with pytest.raises(ClusterError, match="would not survive any drill") as caught:
        chosen(replication, ["database/main"], None, 1)
    assert "cluster failover" in caught.value.why


def test_a_fault_that_harms_machines_needs_force() -> None:
    """Lab nodes cannot have these faults. On machines, `--all` and `--random` must not choose them."""
    machines = TOPOLOGY.replace("podman", "existing")
    for number in range(1, 6):
        machines = machines.replace("{}", f"{{address: 10.89.40.{number}}}", 1)
    found = known(machines)
    harmful = {"database/main/clock-wrong", "database/main/disk-full", "web/shop/clock-wrong"}
    assert harmful <= {drill.name for drill in found if drill.needs_force and not drill.impossible}
    assert not harmful & {drill.name for drill in chosen(found, (), None, 1)}
    assert not harmful & {drill.name for drill in chosen(found, (), 1000, 1)}


def test_random_drills_depend_only_on_the_seed() -> None:
    first, again, other = ([drill.name for drill in chosen(known(), (), 20, seed)] for seed in (7, 7, 8))
    assert first == again != other


def test_a_wrong_name_gets_a_suggestion() -> None:
    with pytest.raises(ClusterError) as caught:
        chosen(known(), ["database/main/node-kiled"], None, 1)
    assert "database/main/node-killed" in caught.value.hint


def test_a_window_can_end_on_the_next_day() -> None:
    window = DrillWindow.model_validate({"days": ["sat"], "start": "23:00", "span": "3h"})
    saturday, sunday = (datetime(2026, 8, day, 1, 30) for day in (1, 2))
    assert is_open(window, sunday)
    assert not is_open(window, saturday)
    assert is_open(window, saturday.replace(hour=23))
    assert not is_open(window, sunday.replace(hour=2, minute=0))


def test_a_killed_drill_leaves_the_steps_that_were_not_undone() -> None:
    lines = ['["web1", {"what": "start", "node": "web1"}]\n', '["rows", {"what": "rows"}]\n', '["web1", null]\n']
    assert remaining(lines) == {"rows": {"what": "rows"}}
    assert remaining([*lines, '["web2", {"wha']) == {"rows": {"what": "rows"}}


def test_state_changes_of_nodes_are_described_in_chronological_order() -> None:
    samples = {
        "lb2": [
            Sample(1, {"holds": [], "servers": ["shop/a"]}),
            Sample(3, {"holds": ["10.0.0.1"], "servers": []}),
        ],
        "a": [Sample(1, {"writable": True}), Sample(2, {"writable": False}), Sample(2.5, {"writable": False})],
    }
    assert list(changes(samples, 1)) == [
        (2, "a", "accepts no writes"),
        (3, "lb2", "stops using shop/a"),
        (3, "lb2", "takes the virtual IP 10.0.0.1"),
    ]
