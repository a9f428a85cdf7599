"""Build the backend variables of roles haproxy and nginx."""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from cluster_cli.base.addresses import is_address
from cluster_cli.contract.certificate_files import CA_FILE
from cluster_cli.contract.connection import Access
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.backends import LOAD_AGENT_PORT, Backend
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.health_page import health_path, managed_health_path
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import host_entries
from cluster_cli.topology.servers import Check, ClusterTls, Server, ServerTls
from cluster_cli.topology.web_hops import certificate_name, is_encrypted, tls_ports

FAST_CHECK_DIVISOR = 5  # a server that just failed is checked five times as often
MAX_SCALED_WEIGHT = 250  # keepalived gets a weight as an exit code


@cached_per_topology
def backends_vars(topology: Topology, balancer: str, access: Access) -> list[dict[str, Any]]:
    """Return the backends of a load balancer, which are the same on all its nodes."""
    settings = topology.load_balancers[balancer]
    return [
        backend_vars(topology, settings.engine, name, backend, access)
        | (encryption_vars(topology, backend, access) if is_encrypted(topology, settings, name, backend) else {})
        for name, backend in settings.backends.items()
    ]


def encryption_vars(topology: Topology, backend: Backend, access: Access) -> dict[str, Any]:
    """Return the variables with which a backend uses the TLS ports of the cluster's web servers."""
    rows = zip(servers_vars(topology, backend), backend.all_servers.values(), strict=True)
    return {
        "tls": tls_vars(ClusterTls(name=certificate_name(topology)), access),
        "servers": [
            row | {"tls_port": tls_ports(topology)[str(server.node), row["port"]]} for row, server in rows
        ],
    }


def backend_vars(topology: Topology, engine: str, name: str, backend: Backend, access: Access) -> dict[str, Any]:
    """Return the role variables of a backend and its servers."""
    options: dict[str, Any] = {
        "one_at_a_time": backend.one_at_a_time,
        "protocol": backend.protocol if backend.protocol != "http/1.1" else "",
        "send_proxy": backend.send_proxy,
        "error_page": file_path(access, backend.error_page),
        "tls": tls_vars(backend.tls, access) if backend.tls else {},
        "config": backend.config,
    }
    return {
        "name": name,
        "mode": backend.mode,
        "balance": backend.balance,
        **{key: value for key, value in options.items() if value},
        "check": check_vars(backend.check, check_type(topology, engine, backend), health_path(topology, backend)),
        "sticky": backend.sticky,
        "cookie": cookie_name(name),
        "retries": backend.retries,
        "retry_timeouts": backend.retries_after_timeout,
        "timeout_connect_ms": backend.connect_timeout,
        "timeout_server_ms": backend.server_timeout,
        "timeout_stream_ms": max(backend.stream_timeout, backend.server_timeout),
        "servers": servers_vars(topology, backend),
    }


def cookie_name(backend: str) -> str:
    """Return the name of the cookie that keeps clients on their server."""
    return f"{backend}_server"


def tls_vars(tls: ServerTls, access: Access) -> dict[str, Any]:
    """Return the TLS settings for backend servers. `authority` is a path on the control machine, or empty."""
    own = {"ca_file": CA_FILE} if isinstance(tls, ClusterTls) else {}
    return {"name": tls.name or "", "verify": tls.verify, "authority": file_path(access, tls.authority), **own}


def file_path(access: Access, name: str | None) -> str:
    """Return the control machine's path to a file that the topology names; empty if `name` is not set."""
    return str(resolve_path(Path(access.topology), name)) if name else ""


def check_type(topology: Topology, engine: str, backend: Backend) -> str:
    """Return the type of the health check.

    nginx has no active health checks, so its backend servers are checked by `cluster status` and by the
    monitoring. If the servers are not in the topology's `web` section, the path of their health page is unknown.
    In that case, these checks use TCP instead of HTTP.
    """
    kind = backend.check_type
    return "tcp" if engine == "nginx" and kind == "http" and not managed_health_path(topology, backend) else kind


def check_vars(check: Check, kind: str, path: str) -> dict[str, Any]:
    """Return the role variables of a health check. `path` is used if the check has no path of its own."""
    return {
        "type": kind,
        **({"port": check.port} if check.port else {}),
        "path": check.path or path,
        "host": check.host or "",
        "expect": check.expect,
        "interval_ms": check.interval,
        "fast_interval_ms": max(50, check.interval // FAST_CHECK_DIVISOR),
        "timeout_ms": check.timeout,
        "fall": check.fall,
        "rise": check.rise,
    }


def servers_vars(topology: Topology, backend: Backend) -> list[dict[str, Any]]:
    """Return the servers of a backend: first those listed in `nodes`, then those in `servers`."""
    addresses, names = address_texts(topology, "cluster"), etc_hosts_names(topology)
    return [
        {
            "name": name,
            **address_vars(server, addresses, names),
            "port": server.port or backend.port,
            **weight_vars(topology, backend, name, server),
            **agent_vars(backend),
            **({"options": server.options} if server.options else {}),
            **({"tls_name": server.node} if backend.tls == ClusterTls() else {}),
        }
        for name, server in backend.all_servers.items()
    ]


def agent_vars(backend: Backend) -> dict[str, Any]:
    """Return how to ask a server for its load, if the backend's weights follow the load."""
    follow = backend.follow_load
    return {"agent": {"port": LOAD_AGENT_PORT, "min_percent": follow.min_percent}} if follow else {}


def address_vars(server: Server, addresses: Mapping[str, str], names: frozenset[str]) -> dict[str, Any]:
    """Return the address of a server, and whether its name must be resolved by DNS."""
    if server.node:
        return {"address": addresses[server.node]}
    address = server.address or ""
    if ":" in address:
        return {"address": f"[{address}]"}
    return {"address": address} | ({} if is_address(address) or address in names else {"resolve": True})


def weight_vars(topology: Topology, backend: Backend, name: str, server: Server) -> dict[str, Any]:
    """Return the weight of a server, and whether it gets traffic only while all other servers are down.

    A server on a drained node normally gets weight 0. In a backend with `one_at_a_time` (all connections go to one
    server), such a server keeps its weight and becomes a backup server instead. It must stay usable, because the
    service behind the backend, such as a database, might choose the drained server to accept the connections.
    """
    is_last_resort = backend.one_at_a_time and is_drained(topology, server)
    value = configured_weight(topology, server) if is_last_resort else weight(topology, server)
    return {"weight": value * weight_scale(topology, backend), "backup": is_last_resort or name in backend.backup}


def weight_scale(topology: Topology, backend: Backend) -> int:
    """Return the factor of a backend's weights. Weights are integers, so only large ones can follow the load."""
    if not backend.follow_load:
        return 1
    weights = (configured_weight(topology, server) for server in backend.all_servers.values())
    return max(1, MAX_SCALED_WEIGHT // max((1, *weights)))


def is_drained(topology: Topology, server: Server) -> bool:
    """Return whether a server is on a drained node."""
    return bool(server.node) and topology.nodes[str(server.node)].drained


def weight(topology: Topology, server: Server) -> int:
    """Return the weight of a server, which is 0 on a drained node."""
    return 0 if is_drained(topology, server) else configured_weight(topology, server)


def configured_weight(topology: Topology, server: Server) -> int:
    """Return the weight of a server in the topology. The default is the weight of its node."""
    node_weight = topology.nodes[server.node].weight if server.node else 1
    return node_weight if server.weight is None else server.weight


@cached_per_topology
def etc_hosts_names(topology: Topology) -> frozenset[str]:
    """Return the names that every node has in /etc/hosts."""
    return frozenset(name for row in host_entries(topology) for name in row["names"])
