"""The lab of a workspace."""

import shutil
from collections.abc import Callable, Sequence
from ipaddress import IPv4Network

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.lab import image
from cluster_cli.lab.engine import Engine
from cluster_cli.lab.lab import Lab
from cluster_cli.lab.network import CLUSTER
from cluster_cli.lab.plan import LabNode
from cluster_cli.lab.recipe import MARIADB_SUITES
from cluster_cli.nodes import ssh
from cluster_cli.nodes.contact import pin_given_keys
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.access.operator_key import ensure_operator_key
from cluster_cli.topology.addresses import cluster_addresses, cluster_subnet, separate_addresses
from cluster_cli.topology.base import DEFAULT_USER
from cluster_cli.topology.model import Topology
from cluster_cli.topology.walks import networks

Notify = Callable[[str, str], None]


def lab_of(workspace: Workspace) -> Lab:
    """Return the lab of a cluster. Raises ClusterError if it is not a lab, or if the engine does not work."""
    topology, subnet = workspace.topology, cluster_subnet(workspace.topology)
    if not topology.is_lab or subnet is None:
        raise ClusterError(
            f"{topology.name} is not a lab",
            where=str(workspace.paths.topology),
            why="its provider is `existing`, so cluster does not create or remove its machines",
            hint="for a lab, set `provider: podman`",
            code=Exit.USAGE,
        )
    others: dict[str, IPv4Network] = {purpose: network.subnet for purpose, network in networks(topology)}
    return Lab(
        topology.name,
        Engine.detect(available_engine(topology.provider)),
        {CLUSTER: subnet, **others},
        str(workspace.paths.topology),
        topology.lab.image,
    )


def lab_nodes(topology: Topology) -> list[LabNode]:
    """Return the nodes of a lab with their addresses on each network."""
    separate = {purpose: separate_addresses(topology, purpose) for purpose, _ in networks(topology)}
    mariadb = suites_with_mariadb(topology)
    holders = {node for each in topology.load_balancers.values() if each.virtual_ips for node in each.nodes}
    return [
        LabNode(
            name,
            address,
            {purpose: by_node[name] for purpose, by_node in separate.items() if name in by_node},
            suite_of(topology, name),
            suite_of(topology, name) in mariadb,
            name in holders,
        )
        for name, address in cluster_addresses(topology).items()
    ]


def suite_of(topology: Topology, node: str) -> str:
    """Return the Debian suite of a node."""
    return topology.nodes[node].release or topology.lab.release


def suites_with_mariadb(topology: Topology) -> set[str]:
    """Return the suites whose image includes MariaDB: those whose nodes run only Galera databases.

    All nodes of a suite share one image, and MySQL cannot be installed on an image that has MariaDB.
    """
    uses: dict[str, set[str]] = {}
    for database in topology.databases.values():
        for node in (*database.nodes, *database.standby):
            use = "standby" if node in database.standby else database.mode
            uses.setdefault(suite_of(topology, node), set()).add(use)
    return {suite for suite in MARIADB_SUITES if uses.get(suite) == {"galera"}}


def available_engine(provider: str) -> str:
    """Return the topology's engine, or the other one if only that is installed."""
    other = {"podman": "docker", "docker": "podman"}[provider]
    return other if shutil.which(other) and not shutil.which(provider) else provider


def is_down(workspace: Workspace) -> bool:
    """Return whether none of the lab's nodes is running; False if there is no lab or no engine.

    Raises ClusterError for a lab with this name from another topology file.
    """
    try:
        lab = lab_of(workspace)
    except ClusterError:
        return False
    return "running" not in lab.states().values()


def build_images(workspace: Workspace, nodes: Sequence[str], release: str | None) -> None:
    """Build the images for nodes that will get a new container, one node after the other.

    Building them in advance keeps a node's services from being down during a build.

    Args:
        release: The new Debian release of these nodes; None if it does not change.
    """
    lab, topology = lab_of(workspace), workspace.topology
    wanted = {}
    for name in nodes:  # simulate each upgrade: whether an image has MariaDB depends on the nodes of its suite
        if release:
            changed = {name: topology.nodes[name].model_copy(update={"release": release})}
            topology = topology.model_copy(update={"nodes": {**topology.nodes, **changed}})
        suite = suite_of(topology, name)
        plain = image.recipe(lab.stock_image, suite)
        recipe = image.with_mariadb(plain) if suite in suites_with_mariadb(topology) else plain
        wanted[recipe.reference] = recipe
    for recipe in wanted.values():
        image.ensure_image(lab.engine, recipe, lambda _text: None)


def start_nodes(workspace: Workspace, notify: Notify, *, may_delete: bool = False) -> None:
    """Create missing nodes, start stopped ones, and store their host keys. For `may_delete`, see `Lab.up`."""
    lab = lab_of(workspace)
    public = ensure_operator_key(workspace)
    nodes = lab_nodes(workspace.topology)
    user = workspace.topology.ssh.user or DEFAULT_USER
    states = lab.up(nodes, user, public, notify, may_delete=may_delete)
    if pin_given_keys(workspace, {name: state.host_keys for name, state in states.items()}):
        ssh.close_all(workspace.inventory.hosts)
