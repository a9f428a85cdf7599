"""Report the fields that LVS cannot serve, and the fields that only LVS can serve."""

from collections.abc import Iterator, Mapping

from pydantic import BaseModel

from cluster_cli.topology.backends import Backend
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.walks import backends, frontends, virtual_ips

USE_PROXY = "remove it, or put a load balancer with `engine: haproxy` behind LVS"
HINTS = {
    "stats": "remove it, and use `cluster status` or the monitoring",
    "client_timeout": "use `stream_timeout` of a backend",
    "config": "put your own `virtual_server` blocks into `vrrp.config`",
    "send_proxy": "remove it",
}
READS_NOTHING = "forwards packets without reading them"
HOLDS_NOTHING = "does not open connections of its own"
# For each field, why LVS cannot serve it.
BALANCER_FIELDS = {
    "stats": "has no statistics page",
    "max_connections": "has no limit of connections",
    "client_timeout": HOLDS_NOTHING,
    "config": "has no sections of its own",
}
FRONTEND_FIELDS = {
    **dict.fromkeys(("tls", "routes", "redirect", "accept_proxy", "forwarded_headers"), READS_NOTHING),
    "limit": "does not count the requests of clients",
}
BACKEND_FIELDS = {
    **dict.fromkeys(("tls", "protocol", "error_page"), READS_NOTHING),
    **dict.fromkeys(("retries", "retry_timeouts", "connect_timeout", "server_timeout"), HOLDS_NOTHING),
    "send_proxy": "shows servers the client's own address",
}


def set_fields(model: BaseModel, names: Mapping[str, str] | tuple[str, ...]) -> list[str]:
    """Return those of the fields that the topology sets, unless it only turns them off."""
    return [name for name in names if name in model.model_fields_set and getattr(model, name) not in (None, 0, ())]


def lvs_supports_fields(topology: Topology) -> Iterator[Problem]:
    """Report each field that would have no effect with LVS."""
    for name, balancer in topology.load_balancers.items():
        path: FieldPath = ("load_balancers", name)
        parts: list[tuple[FieldPath, BaseModel, Mapping[str, str]]] = [(path, balancer, BALANCER_FIELDS)]
        parts += [((*path, "frontends", key), item, FRONTEND_FIELDS) for key, item in balancer.frontends.items()]
        parts += [((*path, "backends", key), item, BACKEND_FIELDS) for key, item in balancer.backends.items()]
        for part_path, model, reasons in parts if balancer.engine == "lvs" else ():
            for field in set_fields(model, reasons):
                message = f"engine lvs cannot serve `{field}`, because it {reasons[field]}"
                yield Problem((*part_path, field), message, HINTS.get(field, USE_PROXY))


def lvs_supports_backends(topology: Topology) -> Iterator[Problem]:
    """Report the values in backends that LVS cannot serve."""
    for path, balancer, backend in backends(topology):
        for field_path, message, hint in unsupported_values(backend) if balancer.engine == "lvs" else ():
            yield Problem((*path, *field_path), message, hint)


def unsupported_values(backend: Backend) -> Iterator[tuple[FieldPath, str, str]]:
    """Yield (path, problem, hint) for each value in a backend that LVS cannot serve."""
    if backend.sticky == "cookie":
        yield ("sticky",), f"engine lvs cannot set a cookie, because it {READS_NOTHING}", "use `sticky: source`"
    elif backend.sticky == "none" and "sticky_timeout" in backend.model_fields_set:
        yield ("sticky_timeout",), "has no effect without sticky clients", "add `sticky: source`, or remove it"
    if backend.scheduler and "balance" in backend.model_fields_set:
        yield ("scheduler",), "`balance` already chooses the scheduler", "remove one of them"
    if len(backend.backup) > 1:
        yield ("backup",), "engine lvs supports only one backup server", "keep one of them"
    if "rise" in backend.check.model_fields_set and backend.check.rise != 1:
        yield ("check", "rise"), "with engine lvs, a server is up after one successful check", "remove it"
    if backend.mode == "udp" and "stream_timeout" in backend.model_fields_set:
        yield ("stream_timeout",), "applies only to TCP connections", "remove it"
    if backend.mode != "udp" and backend.check.type == "udp":
        yield ("check", "type"), "a check of type udp needs `mode: udp`", "use `type: tcp`"


def other_engines_have_no_lvs_fields(topology: Topology) -> Iterator[Problem]:
    """Report what only LVS can serve, in load balancers with another engine."""
    found: list[FieldPath] = []
    for name, balancer in topology.load_balancers.items():
        found += [("load_balancers", name, field) for field in set_fields(balancer, ("drain_timeout",))]
    found += [(*path, "gateway") for path, _, vip in virtual_ips(topology) if vip.gateway]
    found += [(*path, "mode") for path, _, frontend in frontends(topology) if frontend.mode == "udp"]
    for path, _, backend in backends(topology):
        found += [(*path, field) for field in set_fields(backend, ("forwarding", "scheduler", "sticky_timeout"))]
        found += [(*path, "mode")] if backend.mode == "udp" else []
        found += [(*path, "check", "type")] if backend.check.type == "udp" else []
    for path in found:
        if (engine := topology.load_balancers[str(path[1])].engine) != "lvs":
            subject = "UDP" if path[-1] in ("mode", "type") else f"`{path[-1]}`"
            yield Problem(path, f"engine {engine} does not support {subject}", "remove it, or use `engine: lvs`")


RULES = (lvs_supports_fields, lvs_supports_backends, other_engines_have_no_lvs_fields)
