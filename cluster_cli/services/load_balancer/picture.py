"""Declare the load balancers' place in the picture, and the state of their servers on the status page."""

from collections.abc import Iterator

from cluster_cli.contract.alerts import server_up_expr
from cluster_cli.contract.frontends import ServiceFrontend, scheme
from cluster_cli.contract.picture import (
    CLIENTS,
    Group,
    Layer,
    Line,
    Link,
    Reading,
    Tone,
)
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath

# Further states of the servers of a backend with `one_at_a_time`. Servers are "ready" until one of them is chosen.
READY, IN_RESERVE, NOT_KNOWN = 0.75, 0.5, 0.25
SERVER_STATES: dict[float, tuple[str, Tone]] = {
    0: ("<server> down", "bad"),
    READY: ("<server> ready", "plain"),
    IN_RESERVE: ("<server> in reserve", "plain"),
    NOT_KNOWN: ("<server> not known", "unknown"),
}


def picture(topology: Topology) -> Iterator[Group | Link]:
    """Yield each load balancer, with the links from its clients and to its servers."""
    for name, balancer in topology.load_balancers.items():
        path: FieldPath = ("load_balancers", name)
        lines = tuple(
            Line(key, (Reading(server_state_expr(balancer, key), "<server> up", cases=SERVER_STATES),))
            for key in balancer.backends
        )
        requests = "haproxy_frontend_http_requests_total" if balancer.engine == "haproxy" else ""
        yield Group(
            path,
            f"Load balancer · {name}",
            Layer.BALANCERS,
            balancer.nodes,
            balancer.engine,
            lines=lines,
            requests=requests,
        )
        yield Link(CLIENTS, (*path, "virtual_ips") if balancer.virtual_ips else path, ports_text(balancer))
        for key, backend in balancer.backends.items():
            if isinstance(frontend := balancer.frontends.get(key), ServiceFrontend):
                yield Link(path, frontend.box or frontend.through[:2], f"{backend.mode} {backend.port}")
            else:
                yield from backend_picture(topology, path, key, backend)


def ports_text(balancer: LoadBalancer) -> str:
    """Return the frontends' ports by protocol, such as "https 443, tcp 3306 3307"."""
    ports: dict[str, dict[str, None]] = {}
    for frontend in balancer.frontends.values():
        ports.setdefault(scheme(frontend), {})[str(frontend.bind)] = None
    return ", ".join(" ".join((protocol, *numbers)) for protocol, numbers in ports.items())


def backend_picture(topology: Topology, source: FieldPath, name: str, backend: Backend) -> Iterator[Group | Link]:
    """Yield the links to a backend's servers. Servers that belong to no other service form their own group."""
    own: FieldPath = (*source, "backends", name)
    nodes: list[str] = []
    addresses: list[str] = []
    for server in backend.all_servers.values():
        port = server.port or backend.port
        target = next(groups_serving(topology, server.node, port), own)
        yield Link(source, target, f"{backend.mode} {port}")
        if target == own:
            (nodes if server.node else addresses).append(str(server.node or server.address))
    if nodes or addresses:
        yield Group(
            own,
            f"Backend · {name}",
            Layer.APPLICATIONS,
            tuple(dict.fromkeys(nodes)),
            addresses=tuple(dict.fromkeys(addresses)),
            duties=dict.fromkeys(addresses, "external"),
        )


def groups_serving(topology: Topology, node: str | None, port: int | None) -> Iterator[FieldPath]:
    """Yield the web servers that listen on a node's port."""
    return (("web", name) for name, web in topology.web.items() if node in web.nodes and web.port == port)


def server_state_expr(balancer: LoadBalancer, backend: str) -> str:
    """Return PromQL for the state of each server of a backend: 1 (up), 0 (down), or a key of SERVER_STATES.

    A backend with `one_at_a_time` uses one server. Its other servers are in reserve if they pass the check, or if
    they and their nodes are running.
    """
    state = server_up_expr(balancer, [backend])
    if not balancer.backends[backend].one_at_a_time:
        return state
    stopped = 'cluster_unit_active{unit=~"mariadb|mysql"} == 0'
    running, silent = (
        f'label_replace({nodes}, "server", "$1", "instance", "(.*)")'
        for nodes in (
            f"(max by (instance) (up) == 1 unless on (instance) {stopped})",
            "max by (instance) (up) == 0",
        )
    )
    chosen = f"({state} == 1 and on (proxy, server) cluster_backend_chosen_server)"
    by_state = {
        1: f"{chosen} or ({state} == 1 and on (proxy) sum by (proxy) ({state}) == 1)",
        READY: f"{state} == 1 unless on (proxy) {chosen}",
        IN_RESERVE: f"{state} == 1 or ({state} == 0 and on (server) {running} and on (proxy) {state} == 1)",
        NOT_KNOWN: f"{state} == 0 and on (server) {silent} and on (proxy) {state} == 1",
    }
    return " or ".join([*(f"0 * ({expr}) + {value}" for value, expr in by_state.items()), state])
