"""Validate backends: their servers, and whether the load balancer's engine supports their settings."""

from collections.abc import Iterator

from cluster_cli.base.addresses import is_address
from cluster_cli.services.load_balancer.backend_variables import etc_hosts_names, is_drained, weight
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean
from cluster_cli.topology.servers import ClusterTls
from cluster_cli.topology.sources import nodes_by_name
from cluster_cli.topology.walks import backends


def backends_have_servers(topology: Topology) -> Iterator[Problem]:
    """Report backends without servers, and servers that do not have exactly one of `node` and `address`."""
    for path, _, backend in backends(topology):
        if not backend.server_names:
            yield Problem(
                path, "has no servers", "add `nodes: [web1]`, or `servers` for servers outside the cluster"
            )
        for name, server in backend.servers.items():
            field_path = (*path, "servers", name)
            if bool(server.node) == bool(server.address):
                message = "a server must be either on a node or at an address outside the cluster"
                yield Problem(field_path, message, "set either `node` or `address`")
            elif server.address and (owners := nodes_by_name(topology).get(server.address)):
                message = f"{server.address} belongs to node {owners[0]}, whose firewall would drop the traffic"
                yield Problem((*field_path, "address"), message, f"use `node: {owners[0]}`")
            elif name in backend.nodes:
                yield Problem(
                    field_path,
                    f"`nodes` already has a server {name}",
                    "rename this server, or remove it from `nodes`",
                )


def backup_servers_exist(topology: Topology) -> Iterator[Problem]:
    """Report unknown servers in `backup` (a backend's fallback servers), and backends with no other servers."""
    for path, _, backend in backends(topology):
        for i, name in enumerate(backend.backup):
            if name not in backend.server_names:
                hint = did_you_mean(name, backend.server_names)
                yield Problem((*path, "backup", i), f"the backend has no server {name}", hint)
        if backend.backup and set(backend.server_names) <= set(backend.backup):
            yield Problem(
                (*path, "backup"), "all servers are backup servers", "remove the regular servers from `backup`"
            )


def backends_have_weight(topology: Topology) -> Iterator[Problem]:
    """Report backends whose servers are all drained, or have weight 0."""
    for path, _, backend in backends(topology):
        servers = backend.all_servers.values()
        valid_servers = [server for server in servers if not server.node or server.node in topology.nodes]
        if (
            not valid_servers
            or len(valid_servers) < len(servers)
            or any(weight(topology, server) for server in valid_servers)
        ):
            continue
        if any(is_drained(topology, server) for server in valid_servers):
            message = "every server of this backend is drained or has weight 0, so none would get traffic"
            yield Problem((*path, "nodes"), message, "undrain one of them: cluster node undrain NODE")
        else:
            message = "every server of this backend has weight 0, so none would get traffic"
            yield Problem((*path, "nodes"), message, "give one of them a weight of 1 or more")


def verified_servers_have_a_name(topology: Topology) -> Iterator[Problem]:
    """Report backends with `tls.verify` but no `tls.name`, which would accept any certificate from the CA."""
    for path, _, backend in backends(topology):
        if backend.tls and backend.tls.verify and not backend.tls.name and not isinstance(backend.tls, ClusterTls):
            message = "the servers' certificates cannot be verified without a name"
            yield Problem((*path, "tls"), message, "add `name: app.example.com`, or `verify: false`")


def http_settings_have_an_effect(topology: Topology) -> Iterator[Problem]:
    """Report HTTP settings of backends in mode tcp."""
    for path, _, backend in backends(topology):
        for field in ("protocol", "error_page", "retry_timeouts") if backend.mode == "tcp" else ():
            if field in backend.model_fields_set:
                message = f"mode tcp does not read requests, so {field} would have no effect"
                yield Problem((*path, field), message, "remove it, or use `mode: http`")


def nginx_supports_settings(topology: Topology) -> Iterator[Problem]:
    """Report backend settings that nginx does not support."""
    for path, balancer, backend in backends(topology):
        if balancer.engine == "nginx":
            for field_path, message, hint in unsupported_by_nginx(topology, backend):
                yield Problem((*path, *field_path), f"engine nginx {message}", f"{hint}, or use `engine: haproxy`")


def unsupported_by_nginx(topology: Topology, backend: Backend) -> Iterator[tuple[FieldPath, str, str]]:
    """Yield (path, problem, hint) for each setting of a backend that nginx does not support."""
    if backend.protocol == "h2":
        message = "supports HTTP/2 connections to servers only for gRPC"
        yield ("protocol",), message, "use `protocol: grpc`, or remove it"
    if backend.send_proxy and backend.mode == "http":
        yield ("send_proxy",), "sends the PROXY protocol only in mode tcp", "use `mode: tcp`"
    elif backend.send_proxy == "v2":
        yield ("send_proxy",), "sends only version 1 of the PROXY protocol", "use `send_proxy: v1`"
    if backend.backup and (backend.balance == "source" or backend.sticky != "none"):
        message = "does not support backup servers if each client sticks to one server"
        yield ("backup",), message, "use `balance: roundrobin` and `sticky: none`"
    for name, server in backend.servers.items():
        address = server.address or ""
        if address and not is_address(address) and address not in etc_hosts_names(topology):
            message = f"does not start if DNS cannot resolve {address}, and does not follow DNS changes"
            yield ("servers", name, "address"), message, "use its IP address"


RULES = (
    backends_have_servers,
    backup_servers_exist,
    backends_have_weight,
    verified_servers_have_a_name,
    http_settings_have_an_effect,
    nginx_supports_settings,
)
