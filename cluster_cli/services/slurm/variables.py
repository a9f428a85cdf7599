"""Build the variables of Slurm's roles."""

from typing import Any

from cluster_cli.contract.client_settings import balancer_values
from cluster_cli.contract.secret_names import database_account
from cluster_cli.services.slurm.configuration import (
    host_name,
    mpi_lines,
    refuses_mail,
    share_path,
    slurm_lines,
    state_folder,
)
from cluster_cli.services.slurm.network import REST_PORT
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.databases import DATABASE_PORT
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import first_site
from cluster_cli.topology.slurm import Slurm

MIN_METRICS_SECONDS = 10


@cached_per_topology
def shared_vars(topology: Topology) -> dict[str, Any]:
    """Return the variables of the role `slurm` that all nodes have in common."""
    slurm = topology.slurm
    assert slurm
    return {
        "slurm_config": list(slurm_lines(topology, slurm)),
        "slurm_controllers": list(slurm.controllers),
        "slurm_users": {name: {"uid": user.uid, "keys": list(user.keys)} for name, user in slurm.users.items()},
        "slurm_home": share_path(topology, slurm.home) if slurm.home else "/home",
    }


def node_vars(topology: Topology, slurm: Slurm, node: str) -> dict[str, Any]:
    """Return the variables of the role `slurm`."""
    monitoring = topology.monitoring if node in (*slurm.controllers, *slurm.compute_nodes) else None
    return {
        **shared_vars(topology),
        "slurm_node": node,
        "slurm_is_login": node in slurm.login,
        "slurm_home_is_mounted": bool(slurm.home) and node in slurm.user_nodes,
        "slurm_mpi_config": mpi_lines(topology, slurm) if node in slurm.user_nodes else [],
        "slurm_metrics_seconds": max(MIN_METRICS_SECONDS, monitoring.interval // SECOND) if monitoring else 0,
    }


def storage(topology: Topology, slurm: Slurm) -> dict[str, Any]:
    """Return how slurmdbd reaches its database."""
    name, account = slurm.accounting.database, slurm.accounting.account
    database = topology.databases[name]
    through = database.through
    return {
        "host": balancer_values(topology, through)["host"]
        if through
        else address_texts(topology, "cluster")[database.nodes[0]],
        "port": database.ports.write if through else DATABASE_PORT,
        "schema": database.accounts[account].schemas[0],
        "account": account,
        "secret": database_account(first_site(topology, name), account),
    }


def controller_vars(topology: Topology, slurm: Slurm, node: str) -> dict[str, Any]:
    """Return the variables of the role `slurm_controller`."""
    addresses = address_texts(topology, "cluster")
    return {
        "slurm_controller_hosts": [host_name(topology, name) for name in slurm.controllers],
        "slurm_controller_is_first": node == slurm.controllers[0],
        "slurm_controller_state": state_folder(topology, slurm),
        "slurm_controller_database": storage(topology, slurm),
        "slurm_controller_rest": f"{addresses[node]}:{REST_PORT}" if slurm.rest else "",
        "slurm_controller_mail": slurm.mail.model_dump(mode="json") if slurm.mail else {},
        "slurm_controller_refuses_mail": refuses_mail(slurm),
        "slurm_controller_nodes": list(slurm.compute_nodes),
    }


def compute_vars(topology: Topology, slurm: Slurm, node: str) -> dict[str, Any]:
    """Return the variables of the role `slurm_compute`."""
    return {
        "slurm_compute_node": node,
        "slurm_compute_address": address_texts(topology, "cluster")[node],
        "slurm_compute_partitions": [name for name, row in slurm.partitions.items() if node in row.nodes],
        "slurm_compute_mounts": [share_path(topology, slurm.home)] if slurm.home else [],
        "slurm_compute_checks": dict(slurm.health_checks),
        "slurm_compute_gpu_driver": slurm.gpu_driver and not topology.shares_kernel(node),
        "slurm_compute_drained": topology.nodes[node].drained,
        "slurm_compute_drain_seconds": slurm.drain_timeout // SECOND,
    }
