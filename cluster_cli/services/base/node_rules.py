"""Rules on nodes: names, references, addresses and SSH settings."""

from collections.abc import Iterator

from cluster_cli.contract.connection import ssh_destination, ssh_of
from cluster_cli.contract.service import Cluster
from cluster_cli.topology.base import Model
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean
from cluster_cli.topology.references import node_references
from cluster_cli.topology.walks import networks, virtual_ips

# Ansible groups, besides the groups that are named after roles.
GROUPS = {"all", "ungrouped", "load_balancer"}
LOCAL = {"localhost", "ip6-localhost", "ip6-loopback"}
MOST_HINTS = 100  # limit on hints, which are slow: each compares a name with the names of all nodes


def nodes_exist(topology: Topology) -> Iterator[Problem]:
    """Report names of nodes that do not exist."""
    hints: dict[str, str] = {}
    for path, name in node_references(topology):
        if name not in topology.nodes:
            if name not in hints:
                hints[name] = did_you_mean(name, topology.nodes) if len(hints) < MOST_HINTS else ""
            yield Problem(path, f'there is no node "{name}"', hints[name])


def nodes_listed_once(topology: Topology) -> Iterator[Problem]:
    """Report nodes that are listed twice."""
    seen: set[tuple[FieldPath, str]] = set()
    for path, name in node_references(topology):
        if (path[:-1], name) in seen:
            yield Problem(path, f'"{name}" is listed twice', "remove one of them")
        seen.add((path[:-1], name))


def preferred_nodes_are_in_their_load_balancer(topology: Topology) -> Iterator[Problem]:
    """Report virtual IPs that prefer a node of another load balancer."""
    for path, lb_name, vip in virtual_ips(topology):
        nodes = topology.load_balancers[lb_name].nodes
        if vip.prefer and vip.prefer not in nodes:
            what = f'"{vip.prefer}" is not a node of {lb_name}'
            yield Problem((*path, "prefer"), what, did_you_mean(vip.prefer, nodes))


def existing_machines_have_addresses(topology: Topology) -> Iterator[Problem]:
    """Report existing machines that have no address. Addresses are assigned automatically only in a lab."""
    for name, node in topology.nodes.items() if not topology.is_lab else ():
        if node.address is None:
            what = "an existing machine needs its address"
            hint = "add `address: 10.0.0.11`, or set `provider: podman` for a lab"
            yield Problem(("nodes", name), what, hint)


def existing_machines_have_a_network(topology: Topology) -> Iterator[Problem]:
    """Report a missing subnet. Virtual IPs and access lists need one."""
    if not topology.is_lab and topology.network.subnet is None:
        path: FieldPath = ("network",) if "network" in topology.model_fields_set else ()
        yield Problem(path, "the network's subnet is missing", "add `network: {subnet: 10.0.0.0/24}`")


def images_are_for_labs(topology: Topology) -> Iterator[Problem]:
    """Report `lab.image` if the cluster is not a lab."""
    if not topology.is_lab and topology.lab.image:
        what = "an image is only for labs"
        yield Problem(("lab", "image"), what, "remove it, or set `provider: podman`")


def releases_are_for_labs(topology: Topology) -> Iterator[Problem]:
    """Report a `release` setting if the cluster is not a lab, or if `lab.image` is also set."""
    places: list[tuple[FieldPath, Model]] = [(("lab",), topology.lab)]
    places += [(("nodes", name), node) for name, node in topology.nodes.items()]
    for place, settings in places:
        if "release" not in settings.model_fields_set:
            continue
        path: FieldPath = (*place, "release")
        if not topology.is_lab:
            yield Problem(path, "`release` is only for labs", "remove it, or set `provider: podman`")
        elif topology.lab.image:
            yield Problem(path, "`release` has no effect with `lab.image`", "remove one of them")


def lab_nodes_are_reached_directly(topology: Topology) -> Iterator[Problem]:
    """Report SSH settings that a lab sets automatically."""
    places: list[tuple[FieldPath, object]] = [(("ssh",), topology.ssh)]
    places += [(("nodes", name, "ssh"), node.ssh) for name, node in topology.nodes.items()]
    for path, ssh in places if topology.is_lab else ():
        for field in ("host", "jump", "port", "key", "host_key"):
            if getattr(ssh, field) is not None:
                yield Problem((*path, field), f"{field} is set automatically in a lab", "remove it")


def one_host_key_per_node(topology: Topology) -> Iterator[Problem]:
    """Report a common host key for several machines."""
    if not topology.is_lab and topology.ssh.host_key and len(topology.nodes) > 1:
        what = "every machine has its own host key"
        yield Problem(("ssh", "host_key"), what, "set it under `ssh` of each node")


def ssh_destinations_are_unique(topology: Topology) -> Iterator[Problem]:
    """Report an SSH host that several machines share, and an `ssh.host` that also leads to another node."""
    if not topology.is_lab and topology.ssh.host and len(topology.nodes) > 1:
        yield Problem(
            ("ssh", "host"), "several machines cannot share one SSH host", "set it under `ssh` of each node"
        )
        return
    owners: dict[tuple[str, int], str] = {}
    for name, node in topology.nodes.items():
        host, port = ssh_destination(ssh_of(topology, node), str(node.address))
        owner = owners.setdefault((host, port), name)
        redirected, other = (name, owner) if node.ssh.host else (owner, name)
        if owner != name and topology.nodes[redirected].ssh.host:
            what = f"port {port} of {host} also leads to {other}"
            hint = f"add the port that leads to {redirected}: host:port"
            yield Problem(("nodes", redirected, "ssh", "host"), what, hint)


RULES = (
    nodes_exist,
    nodes_listed_once,
    preferred_nodes_are_in_their_load_balancer,
    existing_machines_have_addresses,
    existing_machines_have_a_network,
    images_are_for_labs,
    releases_are_for_labs,
    lab_nodes_are_reached_directly,
    one_host_key_per_node,
    ssh_destinations_are_unique,
)


def node_names_are_unambiguous(cluster: Cluster) -> Iterator[Problem]:
    """Report nodes whose name is also that of an Ansible group, localhost, another address, or the cluster."""
    topology = cluster.topology
    groups = GROUPS.union(*(service.roles for service in cluster.services))
    virtual = {
        f"{name}-vip{number}"
        for name, balancer in topology.load_balancers.items()
        for number, _ in enumerate(balancer.virtual_ips, 1)
    }
    suffixes = [name for name, _ in networks(topology)] + (["ipv6"] if topology.network.ipv6_subnet else [])
    names_on_networks = {f"{name}-{suffix}" for suffix in suffixes for name in topology.nodes}
    for name in topology.nodes:
        if name in groups:
            what = f'"{name}" is the name of an Ansible group'
        elif name in LOCAL:
            what = f'"{name}" is reserved for the machine itself'
        elif name in virtual:
            what = f'"{name}" is the name of a virtual IP'
        elif name in names_on_networks:
            what = f'"{name}" is the name of an address on the {name.rpartition("-")[2]} network'
        elif name == topology.name:
            what = f'"{name}" is the name of the cluster'
        else:
            continue
        yield Problem(("nodes", name), what, "choose another name, such as node1")


RULES_ON_ALL = (node_names_are_unambiguous,)
