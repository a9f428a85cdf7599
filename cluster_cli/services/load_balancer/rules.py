"""Validate load balancers: everything that they define must be used, and every setting must have an effect."""

from collections.abc import Iterator

from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem, did_you_mean
from cluster_cli.topology.walks import backends, virtual_ips

HTTP_CHECK_FIELDS = ("path", "host", "expect")


def virtual_ips_have_two_nodes(topology: Topology) -> Iterator[Problem]:
    """Report virtual IPs that no second node can take over."""
    for name, balancer in topology.load_balancers.items():
        if balancer.virtual_ips and len(set(balancer.nodes)) < 2:
            message = "a virtual IP needs at least two nodes, so that another one can take it over"
            hint = f"add a node to `nodes` of {name}, or remove `virtual_ips`"
            yield Problem(("load_balancers", name, "virtual_ips"), message, hint)


def virtual_ips_have_a_holder(topology: Topology) -> Iterator[Problem]:
    """Report load balancers that have virtual IPs, but only drained nodes."""
    for name, balancer in topology.load_balancers.items():
        existing_nodes = [node for node in balancer.nodes if node in topology.nodes]
        if (
            balancer.virtual_ips
            and existing_nodes
            and all(topology.nodes[node].drained for node in existing_nodes)
        ):
            message = "every node of this load balancer is drained, so none should hold its virtual IPs"
            hint = "undrain one of them: cluster node undrain NODE"
            yield Problem(("load_balancers", name, "nodes"), message, hint)


def preferred_nodes_need_preempt(topology: Topology) -> Iterator[Problem]:
    """Report virtual IPs that prefer different nodes although preemption is off."""
    for name, balancer in topology.load_balancers.items():
        preferred = {vip.prefer for vip in balancer.virtual_ips if vip.prefer}
        if not balancer.vrrp.preempt and len(preferred) > 1:
            message = (
                "virtual IPs that prefer different nodes need preempt; without it, one node would keep them all "
                "after a failover"
            )
            hint = "set `preempt: true`, or remove the differing `prefer` values"
            yield Problem(("load_balancers", name, "vrrp", "preempt"), message, hint)


def load_balancers_have_frontends(topology: Topology) -> Iterator[Problem]:
    """Report load balancers with neither frontends nor `config`. Lines in `config` can define frontends."""
    for name, balancer in topology.load_balancers.items():
        if not balancer.frontends and not balancer.config:
            # The sections in the message can add frontends. If one of these sections is
            # invalid, the missing frontends might be only a side effect, and this problem should be hidden. The
            # message therefore names all of them: validation drops every problem whose message names an
            # invalid section (topology/validation.py).
            message = "has no frontends, and no databases, caches, shares, ceph or kubernetes use it"
            yield Problem(("load_balancers", name), message, "add `frontends: {web: {bind: 80, backend: web}}`")


def one_at_a_time_is_supported(topology: Topology) -> Iterator[Problem]:
    """Report backends with `one_at_a_time` that do not use haproxy in mode tcp, or that have sticky sessions."""
    for path, balancer, backend in backends(topology):
        if backend.one_at_a_time and (balancer.engine != "haproxy" or backend.mode != "tcp"):
            message = f"one_at_a_time is not supported by engine {balancer.engine} in mode {backend.mode}"
            yield Problem(path, message, "use haproxy and `mode: tcp`")
        elif backend.one_at_a_time and backend.sticky != "none":
            message = "clients cannot stay with their server if all connections go to one server"
            yield Problem((*path, "sticky"), message, "remove it")


def checks_use_the_backend_port(topology: Topology) -> Iterator[Problem]:
    """Report backends that set `check.port` although the engine is nginx, which has no active health checks."""
    for path, balancer, backend in backends(topology):
        if backend.check.port and balancer.engine == "nginx":
            message = f"{balancer.engine} does not support a separate port for health checks"
            yield Problem((*path, "check", "port"), message, "remove it, or use `engine: haproxy`")


def frontends_bind_virtual_ips(topology: Topology) -> Iterator[Problem]:
    """Report frontends with an address that is not a virtual IP of the load balancer."""
    for name, balancer in topology.load_balancers.items():
        vips = [str(vip.address) for vip in balancer.virtual_ips]
        for frontend_name, frontend in balancer.frontends.items():
            if frontend.address and str(frontend.address) not in vips:
                yield Problem(
                    ("load_balancers", name, "frontends", frontend_name, "address"),
                    f"{frontend.address} is not a virtual IP of {name}",
                    did_you_mean(str(frontend.address), vips) or "omit it to listen on all addresses",
                )


def tcp_has_no_http_features(topology: Topology) -> Iterator[Problem]:
    """Report `sticky: cookie` in mode tcp."""
    for path, _, backend in backends(topology):
        if backend.mode == "tcp" and backend.sticky == "cookie":
            yield Problem((*path, "sticky"), "sticky cookies need mode http", "use `sticky: source`")


def check_settings_have_an_effect(topology: Topology) -> Iterator[Problem]:
    """Report HTTP check settings that have no effect, because the check is not HTTP or the engine is nginx."""
    for path, balancer, backend in backends(topology):
        kind = backend.check_type
        for field in HTTP_CHECK_FIELDS:
            if field not in backend.check.model_fields_set:
                continue
            if balancer.engine == "nginx":
                message = f"engine nginx has no active checks, so {field} would have no effect"
                yield Problem((*path, "check", field), message, "remove it, or use `engine: haproxy`")
            elif kind != "http":
                message = f"a check of type {kind} sends no HTTP request, so {field} would have no effect"
                yield Problem((*path, "check", field), message, "remove it, or set `type: http`")


def one_load_balancer_per_node(topology: Topology) -> Iterator[Problem]:
    """Report nodes with two load balancers."""
    owner: dict[str, str] = {}
    for name, balancer in topology.load_balancers.items():
        for i, node in enumerate(balancer.nodes):
            if owner.setdefault(node, name) != name:
                message = f"{node} already runs load balancer {owner[node]}"
                hint = "put the frontends of both into one load balancer"
                yield Problem(("load_balancers", name, "nodes", i), message, hint)


def virtual_ips_have_a_frontend(topology: Topology) -> Iterator[Problem]:
    """Report virtual IPs on which no frontend listens, unless lines in `config` could define such a frontend."""
    for path, lb_name, vip in virtual_ips(topology):
        balancer = topology.load_balancers[lb_name]
        frontends = () if balancer.config else balancer.frontends.values()
        if frontends and all(frontend.address and frontend.address != vip.address for frontend in frontends):
            message = f"no frontend listens on {vip.address}"
            yield Problem((*path, "address"), message, "add a frontend with this address, or without `address`")


RULES = (
    virtual_ips_have_two_nodes,
    virtual_ips_have_a_holder,
    preferred_nodes_need_preempt,
    load_balancers_have_frontends,
    frontends_bind_virtual_ips,
    one_at_a_time_is_supported,
    checks_use_the_backend_port,
    virtual_ips_have_a_frontend,
    tcp_has_no_http_features,
    check_settings_have_an_effect,
    one_load_balancer_per_node,
)
