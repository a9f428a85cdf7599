"""Compute the variables of the `access` role: the operators, and the services that operators can restart."""

from typing import Any

from cluster_cli.contract.service import Cluster
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology


def access_vars(cluster: Cluster, name: str) -> dict[str, Any]:
    """Return a node's operators and services. The result is empty if the topology has no `access` section.

    An `access` section without operators still has an effect: the accounts of former operators are locked.
    """
    topology = cluster.topology
    if "access" not in topology.model_fields_set:
        return {}
    return {
        "access_operators": operators_for_role(topology),
        "access_services": [
            {"name": unit, "check": list(check)} for unit, check in restartable_units(cluster, name)
        ],
    }


@cached_per_topology
def operators_for_role(topology: Topology) -> list[dict[str, Any]]:
    """Return the operators in the format that the `access` role expects."""
    return [
        {
            "name": account,
            "role": operator.role,
            "keys": list(operator.keys),
            "principal": principal(account),
        }
        for account, operator in topology.access.operators.items()
    ]


def principal(account: str) -> str:
    """Return the principal in an operator's SSH certificates. The prefix avoids clashes with node names."""
    return f"operator-{account}"


def restartable_units(cluster: Cluster, node: str) -> list[tuple[str, tuple[str, ...]]]:
    """Return the units that operators can restart on a node, each with the command that checks its config."""
    return sorted({unit.unit: unit.check for unit in cluster.restartable_units(node)}.items())
