"""Define the hardening service: security settings, and security updates at staggered times."""

from collections.abc import Iterator, Sequence

from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.hardening.updates import window_fits_all_slots
from cluster_cli.services.hardening.variables import hardening_vars


def on_node_last(cluster: Cluster, node: str, roles: Sequence[Role]) -> Iterator[Role]:
    """Yield the role for every node, unless hardening is disabled."""
    if variables := hardening_vars(cluster, node, roles):
        yield Role("hardening", variables, ("hardening",), later_packages=("hardening/apparmor",))


HARDENING = Service(
    name="hardening",
    title="Harden the nodes",
    roles=("hardening",),
    on_node_last=on_node_last,
    cluster_rules=(window_fits_all_slots,),
)
