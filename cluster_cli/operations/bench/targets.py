"""List what `cluster bench` can measure: HTTP frontends, web servers without a load balancer, databases, Slurm."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.control.hooks import hooks_in
from cluster_cli.render.picture import Endpoint, endpoints
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.database.status import client_addresses
from cluster_cli.services.load_balancer.drill_clients import requested_host
from cluster_cli.topology.databases import DATABASE_PORT
from cluster_cli.topology.frontends import Frontend
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology

DATABASE_PREFIX = "database/"  # starts the name of a database target; `cluster drill` uses the same prefix


@dataclass(frozen=True)
class Target:
    """A frontend, web server or database to measure.

    Attributes:
        name: The name by which the user selects the target.
        address: The URL of an HTTP target. For a database, a description of where clients connect.
        nodes: All nodes that serve the target's clients.
        host: The value of the Host header in HTTP requests.
        balancer: The load balancer in front of the target, or "" if there is none.
        frontend: The frontend of that load balancer.
        impossible: The reason why the target cannot be measured, or "" if it can.
        computes: Whether the nodes are compute nodes, which are measured by jobs.
    """

    name: str
    address: str
    nodes: tuple[str, ...]
    host: str = ""
    balancer: str = ""
    frontend: str = ""
    impossible: str = ""
    computes: bool = False

    @property
    def database(self) -> str:
        """Return the name of the database, or "" if the target is not a database."""
        return (
            self.name.removeprefix(DATABASE_PREFIX)
            if self.name.startswith(DATABASE_PREFIX) and not self.host
            else ""
        )


def list_targets(workspace: Workspace) -> tuple[Target, ...]:
    """Return all frontends and databases. A frontend with several virtual IPs is measured on its first IP."""
    topology = workspace.topology
    by_name = dict[str, Target]()
    for endpoint in endpoints(topology, workspace.inventory):
        if not endpoint.tls_only:
            by_name.setdefault(endpoint.name, endpoint_target(topology, endpoint))
    return (*by_name.values(), *database_targets(topology), *compute_targets(workspace))


def endpoint_target(topology: Topology, endpoint: Endpoint) -> Target:
    """Return the target for a frontend, or for a web server that has no load balancer."""
    host = str(urlsplit(endpoint.url).hostname)
    balancer, _, name = endpoint.name.partition("/")
    config = topology.load_balancers.get(balancer)
    if not config or name not in config.frontends:
        return Target(endpoint.name, endpoint.url, endpoint.served_by, host)
    frontend = config.frontends[name]
    host = requested_host(frontend, host)
    servers = (node for backend in backends_of(frontend) for node, _ in config.backends[backend].node_ports)
    nodes = tuple(dict.fromkeys((*config.nodes, *servers)))
    return Target(endpoint.name, endpoint.url, nodes, host, balancer, name, impossible_reason(config, frontend))


def backends_of(frontend: Frontend) -> tuple[str, ...]:
    """Return the backends to which a frontend can send requests."""
    names = (frontend.backend, *(route.backend for route in frontend.routes))
    return tuple(dict.fromkeys(name for name in names if name))


def impossible_reason(balancer: LoadBalancer, frontend: Frontend) -> str:
    """Return why a frontend cannot be measured, or "" if it can be measured."""
    if frontend.mode != "http":
        return f"it uses {frontend.mode.upper()} mode, and only HTTP frontends and databases can be measured"
    if frontend.redirect and not frontend.backend:
        return f"it only redirects clients to {frontend.redirect}"
    if any(balancer.backends[name].protocol == "grpc" for name in backends_of(frontend)):
        return "it serves gRPC"
    return "it expects the PROXY protocol" if frontend.accept_proxy else ""


def database_targets(topology: Topology) -> Iterator[Target]:
    """Yield a target for each database."""
    for name, database in topology.databases.items():
        balancer = topology.load_balancers.get(database.through or "")
        nodes = tuple(dict.fromkeys((*(balancer.nodes if balancer else ()), *database.nodes)))
        address = client_addresses(topology, database).get("write", "")
        through = str(database.through) if address else ""
        description = address or f"the node that accepts writes, port {DATABASE_PORT}"
        yield Target(
            DATABASE_PREFIX + name,
            description,
            nodes,
            balancer=through,
            frontend=f"{name}-write" if through else "",
        )


def compute_targets(workspace: Workspace) -> Iterator[Target]:
    """Yield the targets that are measured by jobs."""
    for bench in hooks_in(workspace, "bench").values():
        for name, (description, nodes) in bench.targets(workspace.topology).items():
            yield Target(name, description, nodes, computes=True)


def find_target(all_targets: Sequence[Target], name: str) -> Target:
    """Return the target with this name. Raises ClusterError (exit 2) if it cannot be measured."""
    possible = [target.name for target in all_targets if not target.impossible]
    choices = f"choose from: {', '.join(possible)}" if possible else "see the frontends: cluster graph"
    match = next((target for target in all_targets if target.name == name), None)
    if not match:
        raise ClusterError(f"there is no frontend or database named {name}", hint=choices, code=Exit.USAGE)
    if match.impossible:
        raise ClusterError(f"{name} cannot be measured", why=match.impossible, hint=choices, code=Exit.USAGE)
    return match


def refuse_serving_node(topology: Topology, target: Target, node: str) -> None:
    """Raise ClusterError (exit 2) if `node` serves the target. Load sent from there would distort the result."""
    if node in target.nodes:
        others = [name for name in topology.nodes if name not in target.nodes]
        hint = f"use another node: --clients-on {others[0]}" if others else "omit --clients-on to use this machine"
        reason = f"it serves the clients of {target.name}"
        raise ClusterError(f"{node} cannot send the load", why=reason, hint=hint, code=Exit.USAGE)


def validate_path(path: str) -> str:
    """Return the path of a page. Raises ClusterError (exit 2) if the path is invalid.

    A valid path begins with a slash, and has no spaces or unprintable characters.
    """
    if not path.startswith("/") or not path.isprintable() or " " in path:
        raise ClusterError(
            f"{path!r} is not the path of a page", hint="use a path such as /healthz", code=Exit.USAGE
        )
    return path


def confirmation_warning(target: Target, *, only_load: bool) -> str:
    """Return the text for the confirmation prompt, which says what will happen to the cluster."""
    if not target.balancer or only_load:
        return f"{target.name} will be under load"
    return f"{target.name} will be under load; {target.balancer} will be reloaded, and one server drained briefly"


def targets_document(all_targets: Sequence[Target]) -> dict[str, Any]:
    """Return the list of targets as a dictionary for the JSON output."""
    rows = [
        {"target": target.name, "address": target.address, "nodes": target.nodes, "impossible": target.impossible}
        for target in all_targets
    ]
    return {"schema_version": 1, "targets": rows}
