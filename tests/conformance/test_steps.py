"""The steps that every service must pass, in the order in which they run in the lab of an example."""

import html
import re
from contextlib import suppress
from functools import partial
from pathlib import Path

import pytest
from ansible_collections.cluster.core.plugins.module_utils.units import SYSTEM_SERVICES

from cluster_cli.contract.dashboards import declared_dashboards
from tests.e2e.support.command import cluster, wait_for
from tests.e2e.support.dashboards import count_rows, dashboard_queries, expand_variables
from tests.e2e.support.status_page import Browser

from .editing import try_edit
from .edits import edits_by_example
from .lab import Lab
from .outages import too_slow
from .subject import Subject
from .upgrading import MAX_OUTAGE, upgrade_all


def test_it_is_set_up_and_verified(lab: Lab, subject: Subject) -> None:
    first = lab.stack.first.json
    assert subject.service.name in [stage["name"] for stage in first["stages"]]
    assert first["verify"]["passed"] > 0
    lab.once("healthy", lab.settle)
    status = lab.once("status", lab.stack.status)
    for node in subject.roles:
        assert subject.units(node) <= {
            unit for unit, state in status["nodes"][node]["units"].items() if state == "active"
        }
    for group in subject.members:
        assert group.healthy_nodes(status) == {*group.nodes}, group.title


def test_it_is_in_the_picture(lab: Lab, subject: Subject) -> None:
    if not (subject.members or subject.boxes):
        pytest.skip("it declares no nodes of its own")
    picture = lab.once("graph", partial(cluster, "graph", lab.stack.folder, "--format", "svg"))
    assert subject.boxes
    for box in subject.boxes:
        assert all(html.escape(text) in picture.out for text in (box.title, *box.nodes)), picture


def test_the_status_page_knows_its_state(lab: Lab, subject: Subject, tmp_path: Path) -> None:
    if not (lines := [line for box in subject.boxes for line in box.lines]):
        pytest.skip("it declares no lines on the page")
    if not subject.topology.monitoring:
        pytest.skip("the example has no monitoring")
    browser = lab.once("browser", partial(Browser, lab.stack, tmp_path))
    paths = ["/".join(map(str, box.path)) for box in subject.boxes if box.lines]

    def is_known() -> bool:
        shown = re.findall(r'data-line="([^"]*)"(.*?)</dd>', browser.get(), re.DOTALL)
        own = [text for name, text in shown if any(name.startswith(f"{path}/") for path in paths)]
        return len(own) >= len(lines) and not any("not known" in text for text in own)

    wait_for(f"the page to show the state of {', '.join(paths)}", is_known, 120, every=2)


def test_its_dashboards_have_data(lab: Lab, subject: Subject) -> None:
    own = [it for it in declared_dashboards([subject.service]) if it.name == subject.service.name]
    if not (own and subject.topology.monitoring):
        pytest.skip("the example has no monitoring, or the group e2e/monitoring asks for its dashboards")
    queries = list(dashboard_queries(own[0], subject.topology))

    def empty() -> list[str]:
        texts = [expand_variables(text) for _, text, _ in queries]
        rows = count_rows(lab.stack, subject.topology.monitoring.nodes[0], texts)
        assert all(isinstance(it, int) for it in rows), rows
        return [
            panel for (panel, _, may_be_empty), it in zip(queries, rows, strict=True) if not (it or may_be_empty)
        ]

    with suppress(AssertionError):
        wait_for("data", lambda: not empty(), 180, every=5)
    assert empty() == []


def test_a_second_run_changes_nothing(lab: Lab, subject: Subject) -> None:
    done = lab.once("second run", partial(lab.run, "up", "--full", "--no-verify"))
    assert [stage["changed"] for stage in done.json["stages"] if stage["name"] == subject.service.name] == [0], (
        done
    )


def test_each_node_has_the_data_that_is_written(lab: Lab, subject: Subject) -> None:
    if not subject.replicated:
        pytest.skip("it declares no members with replicas")
    for group in subject.replicated:
        lab.write(lab.data(subject, group), "first-value")


def assert_data_is_kept(lab: Lab, subject: Subject) -> None:
    """Fail unless each node has the value that was written last."""
    for group in subject.replicated:
        lab.expect(lab.data(subject, group), "first-value")


def test_an_edit_loses_nothing_without_a_question(lab: Lab, subject: Subject) -> None:
    if not (edits := edits_by_example(subject.service.name).get(subject.example.name)):
        pytest.skip("no edits are listed for it in this example")
    for edit in edits:
        try_edit(lab, edit, partial(assert_data_is_kept, lab, subject))
    assert_data_is_kept(lab, subject)
    lab.assert_up_changes_nothing()


def test_it_is_upgraded_under_its_clients(lab: Lab, subject: Subject) -> None:
    noticed, outdated = lab.once("upgrade", partial(upgrade_all, lab))
    assert noticed.unmeasured == {}
    assert [client.name for client in noticed.clients if client.lost or client.outage > MAX_OUTAGE] == [], noticed
    assert {node: units for node in subject.roles if (units := outdated[node] & subject.units(node))} == {}
    assert_data_is_kept(lab, subject)


def test_it_survives_the_loss_of_a_node(lab: Lab, subject: Subject) -> None:
    """A service without drills of its own must be healthy after another service's drill has hit its node."""
    earlier = [row for row in lab.drills if row["nodes"][0] in subject.roles]
    if subject.own_drills:
        rows = [lab.lose_node(drill) for drill in subject.own_drills]
    elif earlier or subject.other_drills:
        rows = earlier or [lab.lose_node(subject.other_drills[0])]
    else:
        pytest.skip("no service on its nodes declares a drill")
    for row in rows:
        assert (row["verdict"], row["reasons"], row["unmeasured"]) == ("passed", [], {}), row
        assert not any(client["lost"] for client in row["clients"])
    for drill, row in zip(subject.own_drills, rows, strict=False):
        if drill.survivable and not subject.example.has_own_kernels:  # the figures are those of containers
            assert list(too_slow(drill.target, row)) == []
    assert_data_is_kept(lab, subject)


def test_its_first_node_is_replaced(lab: Lab, subject: Subject) -> None:
    lab.once(f"replace {subject.first_node}", partial(lab.replace, subject.first_node))
    assert_data_is_kept(lab, subject)


def test_a_backup_is_restored_and_the_restore_is_undone(lab: Lab, subject: Subject) -> None:
    if not subject.backed_up:
        pytest.skip("the example has no backup of it" if subject.replicated else "it declares no replicated data")
    for group in subject.backed_up:
        data = lab.data(subject, group)
        lab.settle()
        lab.write(data, "saved-value")
        result = lab.run("backup", "run", group.name, "--full").json["runs"][0]["result"]
        lab.run("backup", "verify", group.name)
        lab.write(data, "damaged-value")
        # Without the ID, the restore of a database would also replay the damage from the binary logs.
        chosen = ["--backup", result["id"]] if "id" in result else []
        lab.run("restore", group.name, *chosen, "--to", "cluster", "--yes")
        lab.expect(data, "saved-value")
        lab.rejoin_standbys(group)
        lab.settle()
        lab.run("restore", group.name, "--undo", "--yes")
        lab.expect(data, "damaged-value")
        lab.run("restore", group.name, "--delete-previous", "--yes")
        lab.rejoin_standbys(group)
        lab.settle()
        lab.write(data, "later-value")
    lab.assert_up_changes_nothing()


def continuing_units(lab: Lab, subject: Subject, node: str) -> set[str]:
    """Return the units of a service that continue on a node without the service's section.

    These are the units that the smaller topology still allows, those of the operating system, and those on a
    node with a replica, if the service declares no `stop_if_removed`.
    """
    has_replica = any(node in group.nodes for group in subject.replicated)
    if has_replica and not subject.service.stop_if_removed:
        return subject.units(node)
    allowed = lab.stack.workspace.inventory.host(node).vars["base_units"]
    return {
        unit for unit in subject.units(node) if unit in allowed or re.fullmatch(SYSTEM_SERVICES, f"{unit}.service")
    }


def test_it_stops_when_it_is_removed(lab: Lab, subject: Subject) -> None:
    lab.once("remove", lab.remove_services)
    listeners = list(subject.service.listeners(subject.topology))
    for node in subject.roles:
        continuing = continuing_units(lab, subject, node)
        for unit in continuing:
            lab.stack.on(node, f"systemctl is-active {unit}")
        for unit in subject.units(node) - continuing:
            wait_for(f"{unit} to be stopped and disabled on {node}", partial(is_off, lab, node, unit), 60, every=1)
        for listener in () if continuing else (item for item in listeners if item.node == node):
            sockets = lab.stack.on(node, f"ss -Hlnp --{listener.protocol} sport = :{listener.port}")
            assert not (listener.is_managed and listener.process in sockets), f"{node}: {sockets}"


def is_off(lab: Lab, node: str, unit: str) -> bool:
    """Return whether a unit does not run, and would not start at the next boot."""
    state = lab.stack.on(node, f"systemctl is-active {unit}; systemctl is-enabled {unit}; true").split()
    return state[0] == "inactive" and "enabled" not in state


def test_its_data_stays_when_it_is_removed(lab: Lab, subject: Subject) -> None:
    if not subject.replicated:
        pytest.skip("it declares no members with replicas")
    lab.once("remove", lab.remove_services)
    for group in subject.replicated:
        data, value = lab.data(subject, group), lab.values[group.name]
        for node in group.nodes:
            assert data.is_on_disk(node, value, subject.service.data_folders), f"{node} lost {group.title}"
