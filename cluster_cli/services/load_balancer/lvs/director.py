"""Declare the role, the ports and the kernel of LVS directors."""

from collections.abc import Iterator
from math import ceil
from typing import Any

from cluster_cli.contract.declarations import Listener
from cluster_cli.contract.kernels import KernelNeed
from cluster_cli.contract.service import Role
from cluster_cli.services.load_balancer.backend_variables import check_vars, servers_vars
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.health_page import health_path
from cluster_cli.topology.load_balancers import LVS_UNIT, LoadBalancer
from cluster_cli.topology.lvs import SYNC_PORT, VirtualService, lvs_balancers, services_of_director
from cluster_cli.topology.model import Topology
from cluster_cli.topology.sources import node_sources
from cluster_cli.topology.virtual_ips import virtual_router_id

CONFIG_FILE = "/etc/cluster/lvs/keepalived.conf"
METRICS_UNIT = "cluster-lvs-metrics"
METRICS_FILE = f"/run/{METRICS_UNIT}/lvs.prom"
# With "fallback", a hashing scheduler chooses another server instead of a drained one.
SCHEDULERS = {"roundrobin": ("wrr",), "leastconn": ("wlc",), "source": ("mh", "mh-fallback")}
FLAGS = {"mh": ("mh-fallback", "mh-port"), "sh": ("sh-fallback",)}


def role(topology: Topology, balancer: LoadBalancer, node: str) -> Role:
    """Return the role of a director. The kernel has one idle timeout for all services, so the longest applies."""
    address_of, backends = address_texts(topology, "cluster"), balancer.backends.values()
    metrics_seconds = topology.monitoring.interval_seconds if topology.monitoring else 0
    variables = {
        "lvs_address": address_of[node],
        "lvs_peers": [address_of[peer] for peer in balancer.nodes if peer != node],
        "lvs_sync_id": virtual_router_id(balancer.virtual_ips[0]),
        "lvs_services": [service_vars(topology, service) for service in services_of_director(topology, node)],
        "lvs_tcp_timeout": ceil(max(backend.stream_timeout for backend in backends) / SECOND),
        "lvs_drain_seconds": ceil(balancer.drain_timeout / SECOND),
        "lvs_metrics_seconds": metrics_seconds,
    }
    if metrics_seconds:
        return Role("lvs", variables, ("lvs",), (LVS_UNIT, METRICS_UNIT), (METRICS_FILE,))
    return Role("lvs", variables, ("lvs",), (LVS_UNIT,))


def scheduler_of(backend: Backend) -> tuple[str, ...]:
    """Return the kernel's scheduler for a backend, followed by its flags."""
    name = backend.scheduler
    return (name, *FLAGS.get(name, ())) if name else SCHEDULERS[backend.balance]


def service_vars(topology: Topology, service: VirtualService) -> dict[str, Any]:
    """Return an item of `lvs_services`."""
    backend, (scheduler, *flags) = service.backend, scheduler_of(service.backend)
    check = check_vars(backend.check, backend.check_type, health_path(topology, backend))
    return {
        "frontend": service.path[3],
        "backend": service.frontend.backend,
        "protocol": backend.transport,
        "address": str(service.vip.address),
        "port": service.frontend.bind,
        "forwarding": backend.forwarding,
        "scheduler": scheduler,
        "flags": flags,
        "persistence": ceil(backend.sticky_timeout / SECOND) if backend.sticky == "source" else 0,
        "config": "\n".join(lines.strip() for lines in (service.frontend.config, backend.config) if lines),
        "check": {key: value for key, value in check.items() if key not in ("rise", "fast_interval_ms")},
        "servers": servers_vars(topology, backend),
    }


def listeners(topology: Topology, name: str, balancer: LoadBalancer, node: str) -> Iterator[Listener]:
    """Yield the ports on which directors synchronise their connections. The kernel and systemd open them."""
    peers = node_sources(topology, tuple(peer for peer in balancer.nodes if peer != node))
    path, description = ("load_balancers", name), f"the directors of {name}"
    yield Listener(path, node, SYNC_PORT, description, "", peers, protocol="udp")
    yield Listener(path, node, SYNC_PORT, description, "", peers)


def kernels(topology: Topology) -> Iterator[KernelNeed]:
    """Yield the module that directors need."""
    return (KernelNeed("LVS", balancer.nodes, ("ip_vs",)) for balancer in lvs_balancers(topology).values())
