"""Declare the base service, which sets up host names, packages, kernel settings and units on every node."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from cluster_cli.base.keys import hexadecimal_key, ssh_private_key
from cluster_cli.contract.declarations import SecretDeclaration, Target
from cluster_cli.contract.mounts import roles_with_data
from cluster_cli.contract.secret_names import MACHINE_OWNER, OPERATOR_KEY
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.base import (
    bundle_rules,
    kernel_rules,
    machine_rules,
    node_rules,
    platform_rules,
    repository_rules,
)
from cluster_cli.services.base.variables import base_vars
from cluster_cli.topology.load_balancers import LVS_UNIT
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import NODE_PORT

OPERATOR_KEY_SECRET = SecretDeclaration(
    OPERATOR_KEY,
    "the SSH key with which this control machine logs in to the nodes that `cluster` created",
    ssh_private_key,
    needed_names=lambda topology: [OPERATOR_KEY] if topology.traits.sets_up_ssh else [],
    stages=("base",),
)
MACHINE_OWNER_SECRET = SecretDeclaration(
    MACHINE_OWNER,
    "tells this cluster's virtual machines from those of other clusters with the same name",
    hexadecimal_key,
    needed_names=lambda topology: [MACHINE_OWNER] if topology.traits.section else [],
    stages=(),
    why_not_rotatable="each machine was marked with it when it was created",
    leak_hint="nothing needs to be done, because it gives no access",
)


def on_node_last(cluster: Cluster, node: str, roles: Sequence[Role]) -> Iterator[Role]:
    """Yield the role `base` for every node. This role installs all roles' packages and stops unneeded units."""
    late = {user.name for role in roles for path in role.mounts for user in roles_with_data(cluster, node, path)}
    roles = [replace(role, packages=()) if role.name in late else role for role in roles]
    variables = base_vars(cluster.topology, cluster.access, node, roles)
    removable = [unit for service in cluster.services for unit in service.stop_if_removed]
    if not cluster.topology.load_balancers:  # like the other engines; see `allowed_units`
        removable = [unit for unit in removable if not unit.startswith(LVS_UNIT)]
    yield Role(
        "base",
        variables | ({"base_removable_units": removable} if removable else {}),
        later_packages=("base/locales", "base/time_zones"),
    )


def metrics(topology: Topology) -> Iterator[Target]:
    """Yield the scrape target for each node's operating system metrics."""
    return (Target("node", node, NODE_PORT, "prometheus-node", f"metrics of {node}") for node in topology.nodes)


BASE = Service(
    name="base",
    title="Prepare the nodes",
    roles=("base",),
    on_node_last=on_node_last,
    rules=(
        *node_rules.RULES,
        *machine_rules.RULES,
        platform_rules.check_releases,
        platform_rules.check_package_names,
        *repository_rules.RULES,
    ),
    cluster_rules=(
        platform_rules.check_software_is_packaged,
        platform_rules.check_software_is_supported,
        kernel_rules.check_kernels,
        bundle_rules.check_bundle,
    ),
    secrets=(OPERATOR_KEY_SECRET, MACHINE_OWNER_SECRET),
    metrics=metrics,
)
