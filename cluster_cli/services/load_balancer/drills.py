"""The load balancers as targets of `cluster drill`."""

from collections.abc import Iterator

from cluster_cli.contract.certificate_files import frontend_certificate
from cluster_cli.contract.drills import DrillTarget
from cluster_cli.services.load_balancer.certificates import source
from cluster_cli.services.load_balancer.members import balancers
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology

FILES = {"haproxy": "/etc/haproxy/haproxy.cfg", "nginx": "/etc/nginx/nginx.conf"}
KEEPALIVED = "/etc/keepalived/keepalived.conf"
UNNOTICED = "keepalived checks the load balancer on the node itself, so the virtual IP would not move"


def drills(topology: Topology) -> Iterator[DrillTarget]:
    """Yield each load balancer and its virtual IPs. A target survives a failure if another node can take over."""
    for group in balancers(topology):
        name, balancer = group.name, topology.load_balancers[group.name]
        yield DrillTarget(
            f"load-balancer/{name}",
            (group,),
            balancer.engine,
            next((frontend.bind for frontend in balancer.frontends.values()), balancer.stats.port),
            needs_force=needs_force(balancer),
            not_survived={"port-blocked": UNNOTICED},
            configuration=FILES[balancer.engine],
            certificate=certificate(name, balancer),
        )
        if balancer.virtual_ips:
            yield DrillTarget(
                f"virtual-ips/{name}",
                (group,),
                "keepalived",
                port=0,
                needs_force=needs_force(balancer),
                only_process=True,
                configuration=KEEPALIVED,
            )


def certificate(name: str, balancer: LoadBalancer) -> str:
    """Return the name of the first certificate from the cluster's authority; empty if there is none."""
    own = (
        key for key, frontend in balancer.frontends.items() if frontend.tls and source(frontend.tls) == "authority"
    )
    return next((frontend_certificate(name, key) for key in own), "")


def needs_force(balancer: LoadBalancer) -> str:
    """Return why clients would notice a failure for as long as it lasts; empty if another node takes over."""
    if len(balancer.nodes) == 1:
        return "it has only one node"
    return "" if balancer.virtual_ips else "it has no virtual IP that another node could take over"
