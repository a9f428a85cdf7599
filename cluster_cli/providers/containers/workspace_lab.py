"""Derive the lab and its nodes from a workspace's topology, and start the nodes."""

import shutil
from collections.abc import Callable, Sequence
from ipaddress import IPv4Network

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.nodes import ssh
from cluster_cli.nodes.contact import pin_host_keys
from cluster_cli.providers.containers import image
from cluster_cli.providers.containers.engine import Engine
from cluster_cli.providers.containers.lab import Lab
from cluster_cli.providers.containers.network import MAIN_NETWORK
from cluster_cli.providers.containers.plan import LabNode
from cluster_cli.providers.containers.recipe import MARIADB_SUITES
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.access.operator_key import ensure_operator_key
from cluster_cli.topology.addresses import cluster_addresses, cluster_subnet, separate_addresses
from cluster_cli.topology.base import DEFAULT_USER
from cluster_cli.topology.model import Topology
from cluster_cli.topology.walks import networks

Notify = Callable[[str, str], None]


def open_lab(workspace: Workspace) -> Lab:
    """Return the cluster's lab. Raises ClusterError if the cluster is not a lab or the engine does not work."""
    topology, subnet = workspace.topology, cluster_subnet(workspace.topology)
    if not topology.traits.creates_nodes or subnet is None:
        raise ClusterError(
            f"{topology.name} is not a lab",
            where=str(workspace.paths.topology),
            why="its provider is `existing`, so `cluster` does not create or remove its machines",
            hint="for a lab, set `provider: podman`",
            code=Exit.USAGE,
        )
    other_subnets: dict[str, IPv4Network] = {purpose: network.subnet for purpose, network in networks(topology)}
    return Lab(
        topology.name,
        Engine.detect(available_engine(topology.provider)),
        {MAIN_NETWORK: subnet, **other_subnets},
        str(workspace.paths.topology),
        topology.lab.image,
    )


def lab_nodes(topology: Topology) -> list[LabNode]:
    """Return the nodes of a lab with their addresses on each network."""
    separate = {purpose: separate_addresses(topology, purpose) for purpose, _ in networks(topology)}
    mariadb_suites = suites_with_mariadb(topology)
    virtual_ip_nodes = {
        node for balancer in topology.load_balancers.values() if balancer.virtual_ips for node in balancer.nodes
    }
    return [
        LabNode(
            name,
            address,
            {purpose: by_node[name] for purpose, by_node in separate.items() if name in by_node},
            node_suite(topology, name),
            node_suite(topology, name) in mariadb_suites,
            name in virtual_ip_nodes,
        )
        for name, address in cluster_addresses(topology).items()
    ]


def node_suite(topology: Topology, node: str) -> str:
    """Return the Debian suite of a node."""
    return topology.nodes[node].release or topology.lab.release


def suites_with_mariadb(topology: Topology) -> set[str]:
    """Return the Debian suites whose node image includes MariaDB.

    All nodes with the same suite share one image, and MySQL cannot be installed on an image that has MariaDB. So
    the image includes MariaDB only if all databases on those nodes use Galera.
    """
    modes: dict[str, set[str]] = {}
    for database in topology.databases.values():
        for node in (*database.nodes, *database.standby):
            mode = "standby" if node in database.standby else database.mode
            modes.setdefault(node_suite(topology, node), set()).add(mode)
    return {suite for suite in MARIADB_SUITES if modes.get(suite) == {"galera"}}


def available_engine(provider: str) -> str:
    """Return the engine that the topology names (podman or docker), unless only the other engine is installed."""
    other = {"podman": "docker", "docker": "podman"}[provider]
    return other if shutil.which(other) and not shutil.which(provider) else provider


def is_down(workspace: Workspace) -> bool:
    """Return whether none of the lab's nodes is running.

    Returns False if the cluster is not a lab or no engine is available.
    Raises ClusterError if a lab with the same name was created from another topology file.
    """
    try:
        lab = open_lab(workspace)
    except ClusterError:
        return False
    return "running" not in lab.states().values()


def build_images(workspace: Workspace, nodes: Sequence[str], release: str | None) -> None:
    """Build the images for nodes whose containers will be replaced one at a time.

    The images are built in advance, so that no node's services are down during a build.

    Args:
        release: The new Debian release of these nodes; None if it does not change.
    """
    lab, topology = open_lab(workspace), workspace.topology
    recipes = {}
    # Whether a suite's image has MariaDB depends on which nodes use the suite, and each upgraded node changes
    # that. So simulate the upgrades in order, to find the image that each node will need.
    for name in nodes:
        if release:
            changed = {name: topology.nodes[name].model_copy(update={"release": release})}
            topology = topology.model_copy(update={"nodes": {**topology.nodes, **changed}})
        suite = node_suite(topology, name)
        base_recipe = image.make_recipe(lab.base_image, suite)
        recipe = image.with_mariadb(base_recipe) if suite in suites_with_mariadb(topology) else base_recipe
        recipes[recipe.reference] = recipe
    for recipe in recipes.values():
        image.ensure_image(lab.engine, recipe, lambda _text: None)


def start_nodes(workspace: Workspace, notify: Notify, *, may_delete: bool = False) -> None:
    """Create missing nodes, start stopped ones, and store their host keys. For `may_delete`, see `Lab.up`."""
    lab = open_lab(workspace)
    public_key = ensure_operator_key(workspace)
    nodes = lab_nodes(workspace.topology)
    user = workspace.topology.ssh.user or DEFAULT_USER
    states = lab.up(nodes, user, public_key, notify, may_delete=may_delete)
    if pin_host_keys(workspace, {name: state.host_keys for name, state in states.items()}):
        ssh.close_all(workspace.inventory.hosts)
