"""Build the variables of the role `base`."""

from collections.abc import Sequence
from typing import Any

from cluster_cli.contract.connection import Access, ssh_settings
from cluster_cli.contract.log_search import search_nodes
from cluster_cli.contract.repositories import grafana_repository, repository_vars
from cluster_cli.contract.service import Role
from cluster_cli.contract.units import units
from cluster_cli.topology.addresses import frontend_addresses
from cluster_cli.topology.base import DEFAULT_USER
from cluster_cli.topology.by_node import balancer_of
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import domain, host_entries, short_names
from cluster_cli.topology.platforms import platform_of

# TCP doubles its retransmission timeout after each lost packet, so four losses in a row look like a dead node to
# Galera. One node with a bad link can then break up the whole Galera group. To make such breakups rarer, this
# setting keeps the timeout constant for the first six retransmissions.
LINEAR_RETRANSMISSION = {"net.ipv4.tcp_thin_linear_timeouts": 1}
# sbd adds a bit to the value of the role `hardening` when it starts, so that would never stay in effect.
SBD_KEYS = {"kernel.sysrq": 184}
MEMORY_MAPS = {"vm.max_map_count": 1048576}  # OpenSearch demands a quarter of it


def base_vars(topology: Topology, access: Access, name: str, roles: Sequence[Role]) -> dict[str, Any]:
    """Return the variables of the role `base`. `roles` are the other roles of the node."""
    packages = platform_of(topology, name).package_names(*(neutral for role in roles for neutral in role.packages))
    grafana = "" if topology.system.bundle else grafana_repository(topology, name)
    return {
        "base_hostname": short_names(topology).get(name, name),
        "base_domain": domain(topology),
        "base_hosts": host_entries(topology),
        "base_packages": sorted({*topology.system.packages, *packages}),
        "base_sysctl": sysctl(topology, name),
        "base_timezone": topology.system.timezone or ("Etc/UTC" if topology.traits.creates_nodes else ""),
        "base_locale": topology.system.locale or ("C.UTF-8" if topology.traits.creates_nodes else ""),
        "base_units": allowed_units(topology, name, roles),
        "base_admin_user": ssh_settings(topology, topology.nodes[name]).user or DEFAULT_USER,
        "base_admin_keys": admin_keys(topology, access),
        **(
            {"base_repositories": node_repositories}
            if (node_repositories := repositories(topology, access, name))
            else {}
        ),
        **({"base_repositories_of_roles": [grafana]} if grafana else {}),
        **({"base_has_applications": True} if any(role.name == "application_settings" for role in roles) else {}),
        **({"base_bundle": True} if topology.system.bundle else {}),
    }


@cached_per_topology
def admin_keys(topology: Topology, access: Access) -> list[str]:
    """Return the public keys that can log in as the admin user."""
    return [*access.admin_keys, *topology.system.admin_keys]


def repositories(topology: Topology, access: Access, name: str) -> list[dict[str, Any]]:
    """Return the package repositories of a node, except the repository that is reserved for Grafana."""
    if topology.system.bundle:  # it has their packages
        return []
    monitoring = topology.monitoring
    only_for_grafana = monitoring.grafana.repository if monitoring and monitoring.grafana else None
    return [
        repository_vars(access, key, repository)
        for key, repository in topology.system.repositories.items()
        if key != only_for_grafana and (repository.nodes is None or name in repository.nodes)
    ]


def sysctl(topology: Topology, name: str) -> dict[str, int | str]:
    """Return the kernel settings of a node.

    Load balancers get `ip_nonlocal_bind`, because they must bind to a virtual IP even while another node holds it.
    """
    balancer = balancer_of(topology, name)
    frontends = balancer[1].frontends.values() if balancer and balancer[1].engine != "lvs" else ()
    versions = {
        address.version
        for frontend in frontends
        if balancer
        for address in frontend_addresses(topology, balancer[1], name, frontend)
    }
    nonlocal_bind = {f"net.ipv{version}.ip_nonlocal_bind": 1 for version in sorted(versions)}
    in_galera = any(
        database.mode == "galera" and name in database.voters for database in topology.databases.values()
    )
    pacemaker = topology.pacemaker
    sbd = SBD_KEYS if pacemaker and pacemaker.fencing.sbd and name in pacemaker.nodes else {}
    maps = MEMORY_MAPS if name in search_nodes(topology) and not topology.shares_kernel(name) else {}
    galera = LINEAR_RETRANSMISSION if in_galera else {}
    return {**nonlocal_bind, **galera, **sbd, **maps, **topology.system.sysctl}


def allowed_units(topology: Topology, node: str, roles: Sequence[Role]) -> list[str]:
    """Return the units that are allowed on a node. The role `base` stops other units that `cluster` set up.

    The units of the node's roles are allowed. Web servers and load balancers have two further rules:

    - If the topology has no web servers at all, for example because the section is commented out, the existing web
      servers are allowed and keep running. The same applies to a topology without load balancers.
    - A node that runs a web server or load balancer is allowed both engines. Otherwise, after a change of engine,
      `base` would stop the old engine on all nodes at once.
    """
    names = {role.name for role in roles}
    allowed = {*units(roles), *(["cluster-backup.target"] if "backup" in names else [])}
    allowed |= {unit for role in roles for unit in role.controls}
    # A node that was removed from a coordination service must keep voting until a new member replaces it. The
    # units of all coordination services are therefore allowed on every node.
    allowed |= {f"cluster-{service.engine}@{name}" for name, service in topology.coordination.items()}
    if not topology.load_balancers:
        allowed |= {"keepalived", "cluster-vip-watch"}
    if not topology.load_balancers or {"haproxy", "nginx"} & names:
        allowed |= {"haproxy", "nginx"}
    if not topology.web or "web" in names:
        allowed |= {platform_of(topology, node).names.apache.program, "nginx"}
    return sorted(allowed)
