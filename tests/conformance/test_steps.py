"""The steps that every service must pass, in the order in which they run in the lab of an example."""

from functools import partial

import pytest

from cluster_node.preparation.node import REMOVABLE_UNITS

from .lab import Lab
from .subject import Subject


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
        backup = result["id"] if "id" in result else result["ids"][0]
        lab.run("restore", group.name, "--backup", backup, "--to", "cluster", "--yes")
        lab.expect(data, "saved-value")
        lab.settle()
        lab.run("restore", group.name, "--undo", "--yes")
        lab.expect(data, "damaged-value")
        lab.run("restore", group.name, "--delete-previous", "--yes")
        lab.settle()
        lab.write(data, "later-value")
    lab.assert_up_changes_nothing()


def is_removable(unit: str, subject: Subject) -> bool:
    """Return whether a unit is declared to stop on a node that no longer has the service."""
    name, at, _instance = unit.partition("@")
    return name + at in (*REMOVABLE_UNITS, *subject.service.stop_if_removed)


def test_it_is_removed_and_its_data_stays(lab: Lab, subject: Subject) -> None:
    """Each unit stops, unless the topology still allows it, or it serves data and is not declared to stop."""
    lab.once("remove", lab.remove_services)
    inventory, wrong = lab.stack.workspace.inventory, []
    for node in subject.roles:
        for unit in sorted(subject.units(node)):
            state = lab.stack.on(node, f"systemctl is-active {unit}; systemctl is-enabled {unit}; true").split()
            keeps_serving = subject.replicated and not subject.service.stop_if_removed
            stays = unit in inventory.host(node).vars["base_units"] or (
                keeps_serving and not is_removable(unit, subject)
            )
            if (state[0] != "active") if stays else (state[0] != "inactive" or "enabled" in state):
                wrong.append(f"{unit} on {node} is {' and '.join(state)}")
    assert wrong == []
