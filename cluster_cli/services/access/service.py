"""Declare the service that sets up accounts for operators, who can log in to the nodes and restart services."""

from collections.abc import Iterator

from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.access.rules import RULES, check_operator_names
from cluster_cli.services.access.variables import access_vars


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for every node if the topology has the section `access`."""
    if variables := access_vars(cluster, node):
        yield Role("access", variables)


ACCESS = Service(
    name="access",
    title="Set up operator accounts",
    roles=("access",),
    on_node=on_node,
    rules=RULES,
    cluster_rules=(check_operator_names,),
    data_folders={"/var/log/sudo-io": "the recordings of sudo sessions"},
    not_backed_up={"/var/log/sudo-io": "they can show secrets, and the security logs have each command of sudo"},
)
