"""Derive the lab and its nodes from a workspace's topology."""

import shutil
from collections.abc import Sequence
from ipaddress import IPv4Network

from cluster_cli.contract.kernels import CONTAINERS
from cluster_cli.contract.service import Cluster
from cluster_cli.providers.containers import image
from cluster_cli.providers.containers.engine import Engine
from cluster_cli.providers.containers.guests.container import for_processor, processor
from cluster_cli.providers.containers.guests.guest import guest_of
from cluster_cli.providers.containers.lab import Lab
from cluster_cli.providers.containers.network import MAIN_NETWORK
from cluster_cli.providers.containers.plan import LabNode
from cluster_cli.providers.containers.recipe import MARIADB_SUITES, Recipe
from cluster_cli.render.workspace import Workspace
from cluster_cli.services import SERVICES
from cluster_cli.topology.addresses import cluster_addresses, cluster_subnet, separate_addresses
from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.model import Topology
from cluster_cli.topology.walks import networks


def open_lab(workspace: Workspace) -> Lab:
    """Return the cluster's lab. Raises ClusterError if the engine does not work."""
    topology, subnet = workspace.topology, cluster_subnet(workspace.topology)
    assert subnet  # a lab has a default subnet
    other_subnets: dict[str, IPv4Network] = {purpose: network.subnet for purpose, network in networks(topology)}
    return Lab(
        topology.name,
        Engine.detect(available_engine(topology.provider)),
        {MAIN_NETWORK: subnet, **other_subnets},
        str(workspace.paths.topology),
        topology.lab.image,
        resolve_path(workspace.paths.topology, topology.system.bundle) if topology.system.bundle else None,
        closed=topology.lab.closed,
    )


def lab_nodes(topology: Topology) -> list[LabNode]:
    """Return the nodes of a lab with their addresses on each network."""
    separate = {purpose: separate_addresses(topology, purpose) for purpose, _ in networks(topology)}
    mariadb_suites, cluster = suites_with_mariadb(topology), Cluster(topology, SERVICES)
    virtual_ip_nodes = {node for row in cluster.moving_addresses() for node in row.nodes}
    return [
        LabNode(
            name,
            address,
            {purpose: by_node[name] for purpose, by_node in separate.items() if name in by_node},
            topology.release_of(name),
            topology.release_of(name) in mariadb_suites,
            name in virtual_ip_nodes,
            for_processor(guest, processor()) if (guest := guest_of(cluster, name)) else None,
            not guest and any(CONTAINERS in need.features for need in cluster.kernel_needs(name)),
            {} if guest else {key: mebibytes(disk.size) for key, disk in topology.nodes[name].disks.items()},
        )
        for name, address in cluster_addresses(topology).items()
    ]


def suites_with_mariadb(topology: Topology) -> set[str]:
    """Return the Debian suites whose node image includes MariaDB.

    All nodes with the same suite share one image, and MySQL cannot be installed on an image that has MariaDB. So
    the image includes MariaDB only if all databases on those nodes use Galera.
    """
    modes: dict[str, set[str]] = {}
    for database in topology.databases.values():
        for node in (*database.nodes, *database.standby):
            mode = "standby" if node in database.standby else database.mode
            modes.setdefault(topology.release_of(node), set()).add(mode)
    return {suite for suite in MARIADB_SUITES if modes.get(suite) == {"galera"}}


def recipes_by_kind(topology: Topology) -> dict[str, tuple[Recipe, bool]]:
    """Return the recipes of the images of a lab's nodes, each with whether it is for guests."""
    from cluster_cli.providers.containers.bundled_images import kind_of  # few labs have a bundle

    mariadb_suites, found = suites_with_mariadb(topology), {}
    for suite, for_guest in {(topology.release_of(it), not topology.shares_kernel(it)) for it in topology.nodes}:
        recipe = image.make_recipe(topology.lab.image, suite)
        recipe = image.with_mariadb(recipe) if recipe.suite in mariadb_suites else recipe
        found[kind_of(recipe, for_guest=for_guest)] = (recipe, for_guest)
    return found


def available_engine(provider: str) -> str:
    """Return the engine that the topology names (podman or docker), unless only the other engine is installed."""
    other = {"podman": "docker", "docker": "podman"}[provider]
    return other if shutil.which(other) and not shutil.which(provider) else provider


def build_images(lab: Lab, topology: Topology, nodes: Sequence[str], release: str | None) -> None:
    """Build the images for nodes whose containers will be replaced one at a time.

    The images are built in advance, so that no node's services are down during a build.

    Args:
        release: The new Debian release of these nodes; None if it does not change.
    """
    # Whether a suite's image has MariaDB depends on which nodes use the suite, and each upgraded node changes
    # that. So simulate the upgrades in order, to find the image that each node will need.
    for name in nodes:
        if release:
            changed = {name: topology.nodes[name].model_copy(update={"release": release})}
            topology = topology.model_copy(update={"nodes": {**topology.nodes, **changed}})
        suite = topology.release_of(name)
        base_recipe = image.make_recipe(lab.base_image, suite)
        recipe = image.with_mariadb(base_recipe) if suite in suites_with_mariadb(topology) else base_recipe
        lab.ensure_image(recipe, suite, lambda _node, _text: None, for_guest=not topology.shares_kernel(name))
