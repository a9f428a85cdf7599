"""Provide the iterators that validation rules share. Each yields topology entries with their paths or names."""

from collections.abc import Iterator
from typing import get_args

from cluster_cli.topology.backends import Backend
from cluster_cli.topology.frontends import Frontend, ServerCertificate
from cluster_cli.topology.load_balancers import LoadBalancer, VirtualIp
from cluster_cli.topology.logs import Endpoint
from cluster_cli.topology.model import Topology
from cluster_cli.topology.networks import SeparateNetwork, SeparateNetworkName
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.stores import Store


def stores(topology: Topology) -> Iterator[tuple[FieldPath, Store]]:
    """Yield the location of each backup repository as (field path, store)."""
    if topology.backup:
        yield ("backup", "store"), topology.backup.store
        yield from ((("backup", "stores", node), store) for node, store in topology.backup.stores.items())


def networks(topology: Topology) -> Iterator[tuple[SeparateNetworkName, SeparateNetwork]]:
    """Yield every separate network as (name, network)."""
    for name in get_args(SeparateNetworkName):
        if network := getattr(topology.networks, name):
            yield name, network


def virtual_ips(topology: Topology) -> Iterator[tuple[FieldPath, str, VirtualIp]]:
    """Yield every virtual IP as (path, load balancer's name, virtual IP)."""
    for lb_name, balancer in topology.load_balancers.items():
        for i, vip in enumerate(balancer.virtual_ips):
            yield ("load_balancers", lb_name, "virtual_ips", i), lb_name, vip


def backends(topology: Topology) -> Iterator[tuple[FieldPath, LoadBalancer, Backend]]:
    """Yield every backend as (path, its load balancer, backend)."""
    for lb_name, balancer in topology.load_balancers.items():
        for name, backend in balancer.backends.items():
            yield ("load_balancers", lb_name, "backends", name), balancer, backend


def frontends(topology: Topology) -> Iterator[tuple[FieldPath, LoadBalancer, Frontend]]:
    """Yield every frontend as (path, its load balancer, frontend)."""
    for lb_name, balancer in topology.load_balancers.items():
        for name, frontend in balancer.frontends.items():
            yield ("load_balancers", lb_name, "frontends", name), balancer, frontend


def server_certificates(topology: Topology) -> Iterator[tuple[FieldPath, int, Frontend, ServerCertificate]]:
    """Yield every frontend certificate as (path, index, frontend, certificate).

    A frontend's main certificate has index 0.
    """
    for path, _, frontend in frontends(topology):
        for index, certificate in enumerate(frontend.tls.all_certificates if frontend.tls else ()):
            suffix = ("certificates", index - 1) if index else ()
            yield (*path, "tls", *suffix), index, frontend, certificate


def endpoints(topology: Topology) -> Iterator[tuple[FieldPath, Endpoint]]:
    """Yield each endpoint that receives logs, with its path."""
    for name, endpoint in topology.logs.ship.items() if topology.logs else ():
        yield ("logs", "ship", name), endpoint
