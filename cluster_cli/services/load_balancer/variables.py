"""Build the variables of roles haproxy and nginx. Apart from the prefix, both roles use the same names."""

from collections.abc import Mapping
from typing import Any

from cluster_cli.contract.certificate_files import CA_FILE, MONITORING, folder
from cluster_cli.contract.connection import NO_PATHS, Access
from cluster_cli.services.load_balancer.backend_variables import backends_vars
from cluster_cli.services.load_balancer.certificates import OWN_CERTIFICATE, common_name
from cluster_cli.services.load_balancer.frontend_variables import frontend_vars
from cluster_cli.services.load_balancer.listeners import SHARED_TABLES_PORT, SHARED_TABLES_TLS_PORT, peer_nodes
from cluster_cli.topology.addresses import address_texts, frontend_addresses, traffic_addresses
from cluster_cli.topology.by_node import balancer_of
from cluster_cli.topology.caches import CHECK_ACCOUNT, cache_account
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import BALANCER_PORT
from cluster_cli.topology.sources import collapse_sources, statistics_readers


def balancer_vars(topology: Topology, name: str, access: Access = NO_PATHS) -> dict[str, dict[str, Any]]:
    """Return the variables of a node's load balancer by role; empty if the node has no load balancer."""
    entry = balancer_of(topology, name)
    if entry is None:
        return {}
    owner, balancer = entry
    address_of, management_address = (
        address_texts(topology, "cluster"),
        address_texts(topology, "management")[name],
    )
    prefix, wildcards = balancer.engine, wildcard_addresses(topology)
    return {
        prefix: {
            f"{prefix}_frontends": [
                frontend_vars(
                    topology,
                    owner,
                    key,
                    frontend_addresses(topology, balancer, name, frontend) or wildcards,
                )
                for key, frontend in balancer.frontends.items()
            ],
            f"{prefix}_backends": backends_vars(topology, owner, access),
            **(peers_vars(topology, name, owner, address_of) if prefix == "haproxy" else {}),
            **passwords_vars(topology, owner),
            f"{prefix}_stats": stats_vars(topology, balancer, management_address),
            f"{prefix}_maxconn": balancer.max_connections,
            f"{prefix}_client_timeout_ms": balancer.client_timeout,
            **({f"{prefix}_extra_config": balancer.config} if balancer.config else {}),
        }
    }


def peers_vars(topology: Topology, name: str, balancer: str, address_of: Mapping[str, str]) -> dict[str, Any]:
    """Return the haproxy nodes that must all choose the same backend server.

    The result is empty unless a backend has `one_at_a_time`, which sends all connections to one server.
    """
    if not any(backend.one_at_a_time for backend in topology.load_balancers[balancer].backends.values()):
        return {}
    peers = peer_nodes(topology, balancer)
    return {
        "haproxy_node": name,
        "haproxy_peers": [
            {"name": node, "address": address_of[node], "port": SHARED_TABLES_PORT} for node in peers
        ],
        "haproxy_peers_tls": {
            "port": SHARED_TABLES_TLS_PORT,
            "certificate": folder(OWN_CERTIFICATE),
            "authority": CA_FILE,
            "name": common_name(topology),
        },
    }


def passwords_vars(topology: Topology, balancer: str) -> dict[str, Any]:
    """Return the passwords for the health checks of caches; empty if no cache uses the load balancer."""
    cache_names = [name for name, cache in topology.caches.items() if balancer in cache.balancers]
    rows = [{"name": name, "secret": cache_account(name, CHECK_ACCOUNT)} for name in cache_names]
    return {"haproxy_passwords": rows} if rows else {}


def wildcard_addresses(topology: Topology) -> tuple[str, ...]:
    """Return the addresses that mean "all addresses of the node" to both haproxy and nginx."""
    return ("*", "::") if topology.network.ipv6_subnet else ("*",)


def stats_vars(topology: Topology, balancer: LoadBalancer, address: str) -> dict[str, Any]:
    """Return the address of the statistics page, and the networks that can read it."""
    allow = collapse_sources(topology, statistics_readers(topology, balancer))
    tls = {"port": balancer.stats.tls_port, "certificate": folder(OWN_CERTIFICATE)}
    return {"address": address, "port": balancer.stats.port, "allow": allow, "tls": tls}


def haproxy_metrics_vars(topology: Topology, node: str) -> dict[str, Any]:
    """Return the address of haproxy's metrics; empty without haproxy or monitoring."""
    entry = balancer_of(topology, node)
    if entry is None or entry[1].engine != "haproxy" or topology.monitoring is None:
        return {}
    endpoint = {"address": str(traffic_addresses(topology, "management")[node]), "port": BALANCER_PORT}
    return {"haproxy_metrics": {**endpoint, "certificate": folder(MONITORING), "authority": CA_FILE}}
