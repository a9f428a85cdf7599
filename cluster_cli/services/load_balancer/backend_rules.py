"""Rules on the servers of backends, and on settings that the engine cannot use."""

from collections.abc import Iterator

from cluster_cli.services.load_balancer.backend_variables import is_drained, names_in_hosts, weight
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.fields import is_address
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean
from cluster_cli.topology.sources import nodes_by_name
from cluster_cli.topology.walks import backends


def backends_have_servers(topology: Topology) -> Iterator[Problem]:
    """Report backends without servers, and servers that do not have exactly one of `node` and `address`."""
    for path, _, backend in backends(topology):
        if not backend.server_names:
            yield Problem(
                path, "has no servers", "add `nodes: [web1]`, or `servers` for those outside of the cluster"
            )
        for name, server in backend.servers.items():
            at = (*path, "servers", name)
            if bool(server.node) == bool(server.address):
                what = "a server is either on a node or at an address outside of the cluster"
                yield Problem(at, what, "set either `node` or `address`")
            elif server.address and (known := nodes_by_name(topology).get(server.address)):
                what = f"{server.address} is node {known[0]}, whose firewall would drop the traffic"
                yield Problem((*at, "address"), what, f"use `node: {known[0]}`")
            elif name in backend.nodes:
                yield Problem(at, f"`nodes` already has a server {name}", "rename one, or remove it from `nodes`")


def backups_are_servers(topology: Topology) -> Iterator[Problem]:
    """Report backup servers that do not exist, and backends that have only backup servers."""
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
        known = [each for each in servers if not each.node or each.node in topology.nodes]
        if not known or len(known) < len(servers) or any(weight(topology, each) for each in known):
            continue
        if any(is_drained(topology, each) for each in known):
            what = "every server of this backend is drained or has weight 0, so none would get traffic"
            yield Problem((*path, "nodes"), what, "undrain one of them: cluster node undrain NODE")
        else:
            what = "every server of this backend has weight 0, so none would get traffic"
            yield Problem((*path, "nodes"), what, "give one of them a weight of 1 or more")


def verified_servers_have_a_name(topology: Topology) -> Iterator[Problem]:
    """Report backends with `tls.verify` but no `tls.name`. They would accept any certificate of the authority."""
    for path, _, backend in backends(topology):
        if backend.tls and backend.tls.verify and not backend.tls.name:
            what = "the certificates of the servers cannot be verified without a name"
            yield Problem((*path, "tls"), what, "add `name: app.example.com`, or `verify: false`")


def http_settings_have_an_effect(topology: Topology) -> Iterator[Problem]:
    """Report settings for HTTP in mode tcp."""
    for path, _, backend in backends(topology):
        for field in ("protocol", "error_page", "retry_timeouts") if backend.mode == "tcp" else ():
            if field in backend.model_fields_set:
                what = f"mode tcp does not read requests, so {field} would have no effect"
                yield Problem((*path, field), what, "remove it, or use `mode: http`")


def nginx_supports_settings(topology: Topology) -> Iterator[Problem]:
    """Report settings of backends that nginx does not support."""
    for path, balancer, backend in backends(topology):
        if balancer.engine == "nginx":
            for at, what, hint in unsupported(topology, backend):
                yield Problem((*path, *at), f"engine nginx {what}", f"{hint}, or use `engine: haproxy`")


def unsupported(topology: Topology, backend: Backend) -> Iterator[tuple[FieldPath, str, str]]:
    """Yield (path, problem, hint) for each setting of a backend that nginx does not support."""
    if backend.protocol == "h2":
        what = "uses HTTP/2 to servers only for gRPC"
        yield ("protocol",), what, "use `protocol: grpc`, or remove it"
    if backend.send_proxy and backend.mode == "http":
        yield ("send_proxy",), "sends the PROXY protocol only in mode tcp", "use `mode: tcp`"
    elif backend.send_proxy == "v2":
        yield ("send_proxy",), "sends only version 1 of the PROXY protocol", "use `send_proxy: v1`"
    if backend.backup and (backend.balance == "source" or backend.sticky != "none"):
        what = "does not support backup servers if clients are kept on one server"
        yield ("backup",), what, "use `balance: roundrobin` and `sticky: none`"
    for name, server in backend.servers.items():
        address = server.address or ""
        if address and not is_address(address) and address not in names_in_hosts(topology):
            what = f"does not start if DNS cannot resolve {address}, and does not follow DNS changes"
            yield ("servers", name, "address"), what, "use its IP address"


RULES = (
    backends_have_servers,
    backups_are_servers,
    backends_have_weight,
    verified_servers_have_a_name,
    http_settings_have_an_effect,
    nginx_supports_settings,
)
