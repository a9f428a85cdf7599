"""Tests for the simulated latency between the sites of a lab, and for the status of a site that is cut off."""

from cluster_cli.base.outcome import Outcome
from cluster_cli.operations.status.gather import build_document
from cluster_cli.operations.status.questions import node_queries
from cluster_cli.providers.containers.cuts import nft_script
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


def test_status_names_a_cut_off_site_and_the_command_to_reconnect_it() -> None:
    topology = parse(LAB)
    inventory = render(topology, ACCESS)
    outputs = {
        host.name: dict.fromkeys(node_queries(topology, host), Outcome(0, "", "")) for host in inventory.hosts
    }
    assert build_document(topology, inventory, outputs)["cut_sites"] == {}
    outputs["a"]["cuts"] = Outcome(0, nft_script(topology, "a", ["west"]), "")
    document = build_document(topology, inventory, outputs)
    assert document["cut_sites"] == {"west": ["a"]}
    assert document["problems"][0] == "site west is cut off from the other sites"
    assert document["next"][0] == "cluster site reconnect"
