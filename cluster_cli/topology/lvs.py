"""Find the virtual services of LVS, and their real servers. All functions also accept invalid topologies."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from cluster_cli.topology.backends import Backend
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.frontends import Frontend
from cluster_cli.topology.load_balancers import LoadBalancer, VirtualIp
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath

SYNC_PORT = 8848  # directors send their connections to it by UDP, and ask for them by TCP


@dataclass(frozen=True, eq=False)
class VirtualService:
    """A frontend on one virtual IP. `path` is the path of the frontend."""

    path: FieldPath
    balancer: LoadBalancer
    frontend: Frontend
    vip: VirtualIp
    backend: Backend

    @property
    def backend_path(self) -> FieldPath:
        """Return the path of the backend."""
        return (*self.path[:2], "backends", str(self.frontend.backend))

    @property
    def gateway(self) -> str:
        """Return the address through which real servers reply with `forwarding: nat`."""
        return str(self.vip.gateway or self.vip.address)


def lvs_balancers(topology: Topology) -> dict[str, LoadBalancer]:
    """Return the load balancers with the engine lvs, by name."""
    return {name: balancer for name, balancer in topology.load_balancers.items() if balancer.engine == "lvs"}


@cached_per_topology
def virtual_services(topology: Topology) -> tuple[VirtualService, ...]:
    """Return the virtual services of all load balancers."""
    return tuple(
        VirtualService(("load_balancers", name, "frontends", key), balancer, frontend, vip, backend)
        for name, balancer in lvs_balancers(topology).items()
        for key, frontend in balancer.frontends.items()
        if (backend := balancer.backends.get(frontend.backend or ""))
        for vip in balancer.virtual_ips
        if frontend.address in (None, vip.address)
    )


def services_of_director(topology: Topology, node: str) -> Iterator[VirtualService]:
    """Yield the virtual services that a node balances."""
    return (service for service in virtual_services(topology) if node in service.balancer.nodes)


@cached_per_topology
def real_servers(topology: Topology) -> Mapping[str, list[tuple[VirtualService, int]]]:
    """Return, for each node that is a real server, its virtual services and its port for each."""
    by_node: dict[str, list[tuple[VirtualService, int]]] = {}
    for service in virtual_services(topology):
        for node, port in service.backend.node_ports:
            by_node.setdefault(node, []).append((service, port))
    return by_node
