"""Changes of a Pacemaker cluster that begins as the template. The tests run in order."""

import urllib.request
from collections.abc import Iterator

import pytest
import yaml

from cluster_cli.topology.addresses import lab_subnet
from cluster_cli.topology.templates import render_template

from .conftest import Stack, running_lab
from .support.command import Done, cluster, wait_for
from .support.data_tier import only_in_drills

pytestmark = only_in_drills
NAME, ADDRESS = "e2e-pacemaker", "10.89.242.100"
SUBNET = "10.89.242.0/24"
BY_HAND = '<primitive id="mine" class="ocf" provider="heartbeat" type="Dummy"/>'


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    text = render_template("pacemaker", NAME).replace(str(lab_subnet(NAME)).removesuffix("0/24"), SUBNET[:-4])
    with running_lab(
        tmp_path_factory.mktemp("pacemaker") / NAME, text, "--only", "lab", "--only", "base"
    ) as stack:
        yield stack


def run(lab: Stack, *words: str, code: int = 0) -> Done:
    done = cluster(*words, "-C", lab.folder, timeout=1200)
    assert done.code == code, done
    return done


def edit(lab: Stack, change) -> None:
    path = lab.folder / "topology.yml"
    topology = yaml.safe_load(path.read_text())
    change(topology["pacemaker"])
    path.write_text(yaml.safe_dump(topology, sort_keys=False))


def assert_served_by(lab: Stack, node: str) -> None:
    status = lab.status()
    assert (status["problems"], status["resource_groups"]["web"]["holders"]) == ([], [node])
    assert status["pacemaker"]["fencing"] == [], "no change may fence a node"
    with urllib.request.urlopen(f"http://{ADDRESS}/", timeout=10) as response:
        assert b"nginx" in response.read()


def test_the_resources_of_an_earlier_cluster_are_refused(lab: Stack) -> None:
    lab.on("n2", f"echo '{BY_HAND}' >/var/lib/pacemaker/cib/cib.xml")
    assert "n2: /var/lib/pacemaker/cib has the resources of another" in run(lab, "up", code=1).err
    lab.on("n2", "rm /var/lib/pacemaker/cib/cib.xml")


def test_a_first_run_is_continued_after_a_node_has_booted_with_the_packages_defaults(lab: Stack) -> None:
    lab.on("n2", "systemctl start pacemaker")
    wait_for("a cluster of one node", lambda: "Online" in lab.on("n2", "crm_mon -1; true"), 120, every=2)
    run(lab, "up")
    assert_served_by(lab, lab.holder(ADDRESS))
    print(run(lab, "status"))


def test_a_switchover_moves_the_group_and_is_no_drift(lab: Stack) -> None:
    target = next(node for node in ("n2", "n3") if node != lab.holder(ADDRESS))
    run(lab, "switchover", "web", "--to", target)
    assert_served_by(lab, target)
    assert "already runs" in run(lab, "switchover", "web", "--to", target, code=1).err
    assert run(lab, "up", "--full", "-o", "json").json["changed"] == 0


def test_a_drained_node_is_on_standby(lab: Stack) -> None:
    node = lab.holder(ADDRESS)
    run(lab, "node", "drain", node, "--yes")
    assert lab.status()["pacemaker"]["nodes"][node] == "standby"
    other = lab.holder(ADDRESS)
    assert other != node
    run(lab, "node", "undrain", node, "--yes")
    assert_served_by(lab, other)


def test_a_plan_shows_what_would_move_and_what_was_added_by_hand(lab: Stack) -> None:
    old = lab.holder(ADDRESS)
    new = next(node for node in ("n1", "n2") if node != old)
    lab.on("n3", f"cibadmin --create --scope resources --xml-text '{BY_HAND}'")

    def change(section) -> None:
        section["groups"]["web"]["nodes"] = [new]
        section["resources"] = {"extra": {"agent": "ocf:heartbeat:Dummy", "secrets": {"fake": "corosync_key"}}}

    edit(lab, change)
    plan = run(lab, "plan", code=3)
    print(plan)
    for text in (f"move web-address ( {old} -> {new} )", "start extra", "resource mine was added by hand"):
        assert text in plan.out + plan.err
    assert lab.holder(ADDRESS) == old
    run(lab, "up")
    assert_served_by(lab, new)
    state = lab.status()["pacemaker"]
    assert (state["added_by_hand"], state["resources"]["mine"]["state"]) == (["mine"], "running")
    key = run(lab, "secrets", "show", "corosync_key").out.strip()
    assert (
        lab.on(new, f"(cibadmin -Q; cat /var/log/pacemaker/*.log; journalctl) | grep -cF -e '{key}'; true")
        == "0\n"
    )


def test_a_change_that_stops_the_group_is_taken_back(lab: Stack) -> None:
    def break_group(section) -> None:
        del section["groups"]["web"]["nodes"], section["resources"]
        section["groups"]["web"]["filesystem"] = {
            "device": "/missing",
            "directory": "/srv/web",
            "type": "none",
            "options": "bind",
        }

    edit(lab, break_group)
    failed = run(lab, "up", "--accept-loss", "pacemaker", code=1)
    assert "The previous configuration is back, and it runs again" in " ".join(failed.err.split())
    edit(lab, lambda section: section["groups"]["web"].pop("filesystem"))
    run(lab, "up", "--accept-loss", "pacemaker.resources.extra")
    assert_served_by(lab, lab.holder(ADDRESS))
    assert "extra" not in lab.status()["pacemaker"]["resources"]


def test_up_starts_a_group_that_was_stopped_by_hand(lab: Stack) -> None:
    lab.on("n1", "crm_resource -r web --meta -p target-role -v Stopped && crm_resource --wait")
    assert "resource web is disabled" in lab.status()["problems"]
    run(lab, "up")
    assert_served_by(lab, lab.holder(ADDRESS))


def test_up_lets_a_node_try_again_after_a_failed_start(lab: Stack) -> None:
    old = lab.holder(ADDRESS)
    lab.on(old, "mv /etc/nginx/nginx.conf /root && systemctl kill --signal=KILL nginx")
    wait_for("another node", lambda: lab.status()["resource_groups"]["web"]["holders"] not in ([], [old]), 180, 2)
    lab.on(old, "mv /root/nginx.conf /etc/nginx")
    run(lab, "up")
    run(lab, "switchover", "web", "--to", old)
    assert_served_by(lab, old)


def test_a_change_reaches_a_member_that_is_left_without_a_quorum(lab: Stack) -> None:
    for node in ("n1", "n3"):
        lab.on(node, "systemctl stop corosync")
    edit(lab, lambda section: section.update(token="4s"))
    run(lab, "up")
    assert_served_by(lab, lab.holder(ADDRESS))


def test_a_member_is_added_and_the_first_one_is_removed(lab: Stack) -> None:
    run(lab, "node", "add", "n4", "--like", "n3", "--yes")
    run(lab, "switchover", "web", "--to", "n4")
    run(lab, "node", "remove", "n1", "--yes")
    assert_served_by(lab, "n4")
    assert "n1" not in lab.on("n4", "crm_node --list; cibadmin --query --scope configuration")
