"""Build the variables of role hardening."""

from collections.abc import Sequence
from typing import Any

from cluster_cli.contract.connection import ssh_settings
from cluster_cli.contract.peers import turn_vars
from cluster_cli.contract.service import Cluster, Role
from cluster_cli.contract.turns import slots, time_of_day
from cluster_cli.topology.base import DEFAULT_USER


def hardening_vars(cluster: Cluster, name: str, roles: Sequence[Role]) -> dict[str, Any]:
    """Return the security settings of a node; empty if hardening is disabled."""
    topology = cluster.topology
    if not topology.hardening.enabled:
        return {}
    return {
        "hardening_banner": topology.hardening.banner,
        "hardening_admin_user": ssh_settings(topology, topology.nodes[name]).user or DEFAULT_USER,
        "hardening_updates": update_vars(cluster, name),
        "hardening_turn": turn_vars(cluster, name, roles),
    }


def update_vars(cluster: Cluster, name: str) -> dict[str, Any]:
    """Return the settings of a node's security updates, including their start time and duration."""
    settings = cluster.topology.hardening.updates
    slot = slots(cluster.topology, cluster.services)[name]
    return {
        "enabled": settings.enabled,
        "start": time_of_day(cluster.topology, slot.begin),
        "minutes": slot.update_minutes,
        "reboot": settings.reboot,
    }
