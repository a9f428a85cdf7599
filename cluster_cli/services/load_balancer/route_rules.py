"""Validate frontends: where their traffic goes, and whether the engine supports their settings."""

from collections.abc import Iterator

from cluster_cli.services.load_balancer.frontend_variables import rate_limit
from cluster_cli.topology.frontends import Frontend
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean
from cluster_cli.topology.walks import frontends

MINUTE = 60_000  # milliseconds


def frontends_have_backends(topology: Topology) -> Iterator[Problem]:
    """Report frontends and routes whose backend does not exist, or has a different mode than the frontend."""
    for path, balancer, frontend in frontends(topology):
        references: list[tuple[FieldPath, str | None]] = [(path, frontend.backend)]
        references += [((*path, "routes", i), route.backend) for i, route in enumerate(frontend.routes)]
        for field_path, name in references:
            if name is None:
                continue
            backend = balancer.backends.get(name)
            if backend is None:
                hint = did_you_mean(name, balancer.backends) or f"add it under `backends` of {path[1]}"
                yield Problem((*field_path, "backend"), f'there is no backend "{name}"', hint)
            elif backend.mode != frontend.mode:
                message = f"the frontend has mode {frontend.mode}, but backend {name} has mode {backend.mode}"
                yield Problem((*path, "mode"), message, "give both the same mode")


def backends_are_used(topology: Topology) -> Iterator[Problem]:
    """Report backends that no frontend uses.

    A load balancer is skipped if one of its frontends names no backend or an unknown one. The user might have
    meant the unused backend there, so reporting that backend too would be misleading.
    """
    for name, balancer in topology.load_balancers.items():
        used = {item for frontend in balancer.frontends.values() for item in backend_names(frontend)}
        custom_config = "\n".join(
            [balancer.config or "", *(item.config or "" for item in balancer.frontends.values())]
        )
        # such as `use_backend KEY if ...`
        used |= {key for key in balancer.backends if key in custom_config.split()}
        for key in balancer.backends if used <= set(balancer.backends) else ():
            if key not in used:
                path = ("load_balancers", name, "backends", key)
                yield Problem(path, f"no frontend uses backend {key}", "use it in a frontend, or remove it")


def backend_names(frontend: Frontend) -> list[str | None]:
    """Return the backends of a frontend and its routes. An entry is None if a required backend is missing."""
    default = [] if frontend.redirect else [frontend.backend]
    return [*default, *(route.backend for route in frontend.routes)]


def routes_are_distinct(topology: Topology) -> Iterator[Problem]:
    """Report routes with neither hosts nor paths, and routes with the same host and path as another route."""
    for path, _, frontend in frontends(topology):
        seen: dict[tuple[str, str], int] = {}
        for i, route in enumerate(frontend.routes):
            field_path = (*path, "routes", i)
            if route.hosts is None and route.paths is None:
                yield Problem(
                    field_path, "needs `hosts` or `paths`", "set one of them, or use the frontend's `backend`"
                )
            for host in route.hosts or ("",):
                for prefix in route.paths or ("/",):
                    if seen.setdefault((host.lower(), prefix), i) != i:
                        message = f"there is already a route for {host}{prefix}"
                        yield Problem(field_path, message, "remove one of them")


def tcp_routes_have_no_paths(topology: Topology) -> Iterator[Problem]:
    """Report routes by path in mode tcp."""
    for path, _, frontend in frontends(topology):
        for i, route in enumerate(frontend.routes if frontend.mode == "tcp" else ()):
            if route.paths is not None:
                message = "mode tcp does not read requests, so it cannot route by path"
                yield Problem((*path, "routes", i, "paths"), message, "use `hosts`, or `mode: http`")


def nginx_supports_frontends(topology: Topology) -> Iterator[Problem]:
    """Report frontend settings that nginx does not support."""
    for path, balancer, frontend in frontends(topology):
        if balancer.engine == "nginx":
            for field, message, hint in unsupported_by_nginx(balancer, frontend):
                yield Problem((*path, field), f"engine nginx {message}", f"{hint}, or use `engine: haproxy`")


def unsupported_by_nginx(balancer: LoadBalancer, frontend: Frontend) -> Iterator[tuple[str, str, str]]:
    """Yield (field, problem, hint) for each setting of a frontend that nginx does not support."""
    rate = rate_limit(frontend)
    if rate and frontend.mode == "tcp":
        yield "limit", "limits only the rate of HTTP requests", "remove it"
    elif rate and rate["requests"] * MINUTE < rate["period_ms"]:
        yield "limit", "cannot limit clients to less than one request a minute", "raise the limit"
    if frontend.mode == "tcp" and frontend.tls and frontend.tls.certificates:
        yield "tls", "chooses certificates by name only in mode http", "use a separate port for each certificate"
    used = [balancer.backends[name] for name in backend_names(frontend) if name in balancer.backends]
    protocols = {backend.protocol for backend in used}
    if frontend.tls is None and "grpc" in protocols and len(protocols) > 1:
        yield "routes", "cannot serve both gRPC and HTTP/1.1 on a port without TLS", "add `tls: {}`"
    for field in ("tls", "send_proxy", "config") if frontend.mode == "tcp" else ():
        if len({getattr(backend, field) for backend in used}) > 1:
            message = f"needs the same `{field}` in all backends of a frontend in mode tcp"
            yield "routes", message, "use a separate port for each backend"


RULES = (
    frontends_have_backends,
    backends_are_used,
    routes_are_distinct,
    tcp_routes_have_no_paths,
    nginx_supports_frontends,
)
