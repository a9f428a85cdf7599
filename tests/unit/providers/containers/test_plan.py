"""`cluster up` uses the state and labels of each lab node's container to decide what to do with the node."""

from ipaddress import IPv4Address

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.containers import plan
from cluster_cli.providers.containers.engine import DEAD, Container
from cluster_cli.providers.containers.plan import LabNode, Step


def container(name="n1", state="running", address="10.89.9.11", image="i:1", topology="/t", networks=("net",)):
    labels = {
        plan.NODE_LABEL: name,
        plan.ADDRESS_LABEL: address,
        plan.IMAGE_LABEL: image,
        plan.TOPOLOGY_LABEL: topology,
    }
    return Container(f"lab-{name}", state, labels, networks)


def node(name="n1", address="10.89.9.11"):
    return LabNode(name, IPv4Address(address))


@pytest.mark.parametrize(
    ("there", "step"),
    [
        (None, Step.CREATE),
        (container(), Step.KEEP),
        (container(image="i:0"), Step.KEEP),
        (container(state="paused"), Step.UNPAUSE),
        (container(state="exited"), Step.START),
        (container(state="created"), Step.START),
        (container(state="exited", image="i:0"), Step.START),  # the container might hold data
        (container(state="exited", networks=()), Step.RECREATE),
        (container(state=DEAD), Step.RECREATE),
    ],
)
def test_the_step_depends_on_the_state_and_networks_of_the_container(there, step):
    assert plan.step_for(there, ["net"]) is step


def test_a_stopped_node_without_one_of_its_networks_is_recreated():
    assert plan.step_for(container(state="exited"), ["net", "service"]) is Step.RECREATE


def test_a_changed_address_is_refused_with_both_addresses():
    with pytest.raises(ClusterError) as caught:
        plan.refuse_address_changes([node(address="10.89.9.12")], {"n1": container()})
    assert caught.value.why == "n1 has 10.89.9.11, but the topology says 10.89.9.12"
    assert "cluster down" in caught.value.hint


def test_an_existing_node_cannot_join_or_leave_a_network():
    joining = LabNode("n1", IPv4Address("10.89.9.11"), {"service": IPv4Address("10.89.8.11")})
    with pytest.raises(ClusterError) as caught:
        plan.refuse_address_changes([joining], {"n1": container()})
    assert caught.value.why == "n1 has no address on the service network, but the topology says 10.89.8.11"
    existing = container()
    existing.labels[plan.address_label("service")] = "10.89.8.11"
    plan.refuse_address_changes([joining], {"n1": existing})
    with pytest.raises(ClusterError) as caught:
        plan.refuse_address_changes([node()], {"n1": existing})
    assert caught.value.why == "n1 has 10.89.8.11 on the service network, but the topology says none"


def test_an_address_in_use_by_a_removed_node_is_refused():
    with pytest.raises(ClusterError) as caught:
        plan.refuse_address_changes([node("n2")], {"n1": container()})
    assert caught.value.where == "n1"
    assert "which n2 needs" in caught.value.why


def test_unchanged_addresses_are_accepted():
    plan.refuse_address_changes([node(), node("n2", "10.89.9.12")], {"n1": container()})


def test_the_nodes_of_a_moved_topology_belong_to_it(tmp_path):
    assert plan.foreign_containers([container(topology=str(tmp_path / "old/topology.yml"))], "/t") == []


def test_another_path_to_the_same_file_is_the_same_topology(tmp_path):
    (tmp_path / "topology.yml").touch()
    (tmp_path / "link").symlink_to(tmp_path)
    own = container(topology=str(tmp_path / "link/topology.yml"))
    assert plan.foreign_containers([own], f"{tmp_path}/../{tmp_path.name}/topology.yml") == []


def test_only_a_running_lab_of_another_topology_is_refused(tmp_path):
    other = tmp_path / "topology.yml"
    other.touch()
    dead, alive = container(state="exited", topology=str(other)), container(topology=str(other))
    assert plan.foreign_containers([dead, container()], "/t") == [dead]
    plan.refuse_foreign("lab", [dead])
    with pytest.raises(ClusterError) as caught:
        plan.refuse_foreign("lab", [dead, alive])
    assert f"`cluster down {other}` first" in caught.value.hint
