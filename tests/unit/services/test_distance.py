"""The simulated distance between the sites of a lab, and how the status shows a site that is cut off."""

from cluster_cli.base.outcome import Outcome
from cluster_cli.lab.cuts import rules
from cluster_cli.operations.status.gather import describe
from cluster_cli.operations.status.questions import questions
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from tests.connections import ACCESS

NODES = "nodes: {a: {address: 192.0.2.11, site: east}, b: {address: 192.0.2.12, site: west}}\n"
MACHINES = "name: s\nnetwork: {subnet: 192.0.2.0/24}\n" + NODES
LAB = MACHINES + "provider: podman\n"
DISTANCE = "lab: {distance: {round_trip: 20ms}}\n"


def test_existing_machines_ignore_the_distance() -> None:
    assert render(parse(MACHINES + DISTANCE), ACCESS) == render(parse(MACHINES), ACCESS)
    assert parse(MACHINES.replace("west", "east") + DISTANCE)


def test_only_labs_with_a_distance_have_the_role() -> None:
    assert len(render(parse(LAB + DISTANCE), ACCESS).group("distance")) == 2
    assert not render(parse(LAB), ACCESS).group("distance")


def test_status_names_a_cut_and_the_command_that_ends_it() -> None:
    topology = parse(LAB)
    inventory = render(topology, ACCESS)
    found = {host.name: dict.fromkeys(questions(topology, host), Outcome(0, "", "")) for host in inventory.hosts}
    assert describe(topology, inventory, found)["cut_sites"] == {}
    found["a"]["cuts"] = Outcome(0, rules(topology, "a", ["west"]), "")
    document = describe(topology, inventory, found)
    assert document["cut_sites"] == {"west": ["a"]}
    assert document["problems"][0] == "site west is cut off from the other sites"
    assert document["next"][0] == "cluster site reconnect"
