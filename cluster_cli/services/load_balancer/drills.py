"""Declare the load balancers as targets of `cluster drill`, which injects faults to test failover."""

from collections.abc import Iterator

from cluster_cli.contract.certificate_files import frontend_certificate
from cluster_cli.contract.drills import DrillTarget
from cluster_cli.services.load_balancer.certificates import certificate_source
from cluster_cli.services.load_balancer.drill_clients import clients
from cluster_cli.services.load_balancer.lvs.director import CONFIG_FILE
from cluster_cli.services.load_balancer.members import balancer_groups
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology

CONFIG_FILES = {"haproxy": "/etc/haproxy/haproxy.cfg", "nginx": "/etc/nginx/nginx.conf", "lvs": CONFIG_FILE}
KEEPALIVED_CONFIG = "/etc/keepalived/keepalived.conf"
PORT_BLOCKED_REASON = "keepalived checks the load balancer on the node itself, so the virtual IP would not move"


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield a drill target for each load balancer, and another for its virtual IPs if it has any.

    A target survives the failure of a node only if another node can take over.
    """
    for group in balancer_groups(topology):
        name, balancer = group.name, topology.load_balancers[group.name]
        yield DrillTarget(
            f"load-balancer/{name}",
            (group,),
            balancer.unit,
            next((frontend.bind for frontend in balancer.frontends.values()), balancer.stats.port),
            clients=tuple(clients(topology, name)),
            balancer=name,
            needs_force=force_reason(balancer),
            not_survived={"port-blocked": PORT_BLOCKED_REASON},
            configuration=CONFIG_FILES[balancer.engine],
            certificate=first_ca_certificate(name, balancer),
        )
        if balancer.virtual_ips:
            yield DrillTarget(
                f"virtual-ips/{name}",
                (group,),
                "keepalived",
                port=0,
                balancer=name,
                needs_force=force_reason(balancer),
                only_process=True,
                configuration=KEEPALIVED_CONFIG,
            )


def first_ca_certificate(name: str, balancer: LoadBalancer) -> str:
    """Return the name of the first certificate from the cluster's CA; empty if there is none."""
    frontend_names = (
        key
        for key, frontend in balancer.frontends.items()
        if frontend.tls and certificate_source(frontend.tls) == "authority"
    )
    return next((frontend_certificate(name, key) for key in frontend_names), "")


def force_reason(balancer: LoadBalancer) -> str:
    """Return why no other node would take over from a failed node; empty if another node would."""
    if len(balancer.nodes) == 1:
        return "it has only one node"
    return "" if balancer.virtual_ips else "it has no virtual IP that another node could take over"
