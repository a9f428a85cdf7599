"""Tests of Pacemaker: its resources run, each group on exactly one node, and clients reach the groups."""

import json
from xml.etree import ElementTree as ET

import units

from cluster_cli.nodes.collect import Program

CLIENT = """
import json, socket, sys
def connect(address, port):
    try:
        socket.create_connection((address, port), 3).close()
    except OSError as error:
        return str(error)
    return "connected"
print(json.dumps({f"{address}:{port}": connect(address, port) for address, port in json.loads(sys.argv[1])}))
"""


def services(node):
    """Return the units that Pacemaker may start on a node."""
    return [agent.partition(":")[2] for agent in node.vars["pacemaker_agents"] if not agent.startswith("ocf:")]


COLLECT = {
    "service": units.state("pacemaker"),
    "status": "python3 -IB /usr/local/lib/cluster/pacemaker status",
    "addresses": "ip -o address",
    "at boot": lambda node: f"systemctl is-enabled pacemaker {' '.join(services(node))}",
    "client": lambda node: Program(CLIENT, (json.dumps(node.vars["pacemaker_ports"]),)),
}


def state(observed):
    """Return the node's view of the cluster."""
    assert observed["status"].rc == 0, observed["status"].stderr
    found = json.loads(observed["status"].stdout)
    assert "nodes" in found, "Pacemaker does not answer"
    return found


def wanted(node):
    """Return the resources of the topology that should run, without the fence devices."""
    resources = ET.fromstring(node.vars["pacemaker_configuration"]).iterfind("resources/*")  # noqa: S314
    running = (item for item in resources if item.find(".//nvpair[@name='target-role']") is None)
    return [item for item in running if item.get("class") != "stonith"]


def test_node_is_a_member_with_quorum(node, observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]
    assert state(observed)["quorum"]
    expected = "standby" if node.name in node.vars["pacemaker_standby"] else "online"
    assert state(observed)["nodes"][node.name] == expected


def test_fencing_is_enabled(observed):
    assert state(observed)["fencing_enabled"]


def test_every_resource_runs(node, observed):
    found = {name: row["state"] for name, row in state(observed)["resources"].items()}
    names = [item.get("id") for item in wanted(node)]
    assert {name: found.get(name) for name in names} == dict.fromkeys(names, "running"), state(observed)[
        "failures"
    ]


def test_an_address_is_only_on_the_node_of_its_resource(node, observed):
    for item in (item for item in wanted(node) if item.tag != "clone"):
        is_here = state(observed)["resources"][item.get("id")]["active"] == [node.name]
        for pair in item.iterfind(".//primitive[@type='IPaddr2']//nvpair[@name='ip']"):
            assert (f" {pair.get('value')}/" in observed["addresses"].stdout) == is_here, pair.get("value")


def test_only_pacemaker_starts_its_services(node, observed):
    at_boot = dict(zip(services(node), observed["at boot"].stdout.split()[1:], strict=False))
    assert [unit for unit, value in at_boot.items() if value == "enabled"] == []


def test_clients_reach_the_groups(observed):
    assert observed["client"].rc == 0, observed["client"].stderr
    assert {
        place: text for place, text in json.loads(observed["client"].stdout).items() if text != "connected"
    } == {}
