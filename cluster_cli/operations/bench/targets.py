"""What `cluster bench` can measure: frontends for HTTP, web servers without a load balancer, and databases."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.drills.web_clients import requested_host
from cluster_cli.render.picture import Endpoint, endpoints
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.database.status import client_addresses
from cluster_cli.topology.databases import DATABASE_PORT
from cluster_cli.topology.frontends import Frontend
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology

DATABASE = "database/"  # the prefix of database targets, as in the names of drills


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
    """

    name: str
    address: str
    nodes: tuple[str, ...]
    host: str = ""
    balancer: str = ""
    frontend: str = ""
    impossible: str = ""

    @property
    def database(self) -> str:
        """Return the name of the database; empty for a frontend."""
        return self.name.removeprefix(DATABASE) if self.name.startswith(DATABASE) and not self.host else ""


def targets(workspace: Workspace) -> tuple[Target, ...]:
    """Return all frontends and databases. A frontend with several virtual IPs is measured on the first."""
    topology = workspace.topology
    found = dict[str, Target]()
    for endpoint in endpoints(topology, workspace.inventory):
        if not endpoint.tls_only:
            found.setdefault(endpoint.name, of_endpoint(topology, endpoint))
    return (*found.values(), *databases(topology))


def of_endpoint(topology: Topology, endpoint: Endpoint) -> Target:
    """Return a frontend, or a web server without a load balancer."""
    host = requested_host(topology, endpoint)
    balancer, _, name = endpoint.name.partition("/")
    known = topology.load_balancers.get(balancer)
    if not known or name not in known.frontends:
        return Target(endpoint.name, endpoint.url, endpoint.served_by, host)
    frontend = known.frontends[name]
    servers = (node for backend in backends_of(frontend) for node, _ in known.backends[backend].node_ports)
    nodes = tuple(dict.fromkeys((*known.nodes, *servers)))
    return Target(endpoint.name, endpoint.url, nodes, host, balancer, name, why_impossible(known, frontend))


def backends_of(frontend: Frontend) -> tuple[str, ...]:
    """Return the backends to which a frontend can send requests."""
    names = (frontend.backend, *(route.backend for route in frontend.routes))
    return tuple(dict.fromkeys(name for name in names if name))


def why_impossible(balancer: LoadBalancer, frontend: Frontend) -> str:
    """Return why a frontend cannot be measured; empty if it can."""
    if frontend.mode == "tcp":
        return "it is for TCP, and only HTTP and databases can be measured"
    if frontend.redirect and not frontend.backend:
        return f"it only redirects clients to {frontend.redirect}"
    if any(balancer.backends[name].protocol == "grpc" for name in backends_of(frontend)):
        return "it is for gRPC"
    return "it expects the PROXY protocol" if frontend.accept_proxy else ""


def databases(topology: Topology) -> Iterator[Target]:
    """Yield the databases."""
    for name, database in topology.databases.items():
        balancer = topology.load_balancers.get(database.through or "")
        nodes = tuple(dict.fromkeys((*(balancer.nodes if balancer else ()), *database.nodes)))
        address = client_addresses(topology, database).get("write", "")
        through = str(database.through) if address else ""
        where = address or f"the node that takes writes, port {DATABASE_PORT}"
        yield Target(DATABASE + name, where, nodes, balancer=through, frontend=f"{name}-write" if through else "")


def find(known: Sequence[Target], name: str) -> Target:
    """Return the target with this name. Raises ClusterError (exit 2) if it cannot be measured."""
    possible = [each.name for each in known if not each.impossible]
    choices = f"choose from: {', '.join(possible)}" if possible else "see the frontends: cluster graph"
    found = next((each for each in known if each.name == name), None)
    if not found:
        raise ClusterError(f"there is no frontend or database {name}", hint=choices, code=Exit.USAGE)
    if found.impossible:
        raise ClusterError(f"{name} cannot be measured", why=found.impossible, hint=choices, code=Exit.USAGE)
    return found


def refuse_serving(topology: Topology, target: Target, node: str) -> None:
    """Raise ClusterError (exit 2) if `node` serves the target: sending load to itself would distort the result."""
    if node in target.nodes:
        others = [name for name in topology.nodes if name not in target.nodes]
        hint = f"use another node: --clients-on {others[0]}" if others else "run it on this machine"
        why = f"it serves the clients of {target.name}"
        raise ClusterError(f"{node} cannot send the load", why=why, hint=hint, code=Exit.USAGE)


def checked_path(path: str) -> str:
    """Return the path of a page. Raises ClusterError (exit 2) if it does not begin with a slash."""
    if not path.startswith("/") or not path.isprintable() or " " in path:
        raise ClusterError(f"{path!r} is not the path of a page", hint="use one such as /healthz", code=Exit.USAGE)
    return path


def consequence(target: Target, *, only_load: bool) -> str:
    """Return what will happen to the cluster, for the confirmation."""
    if not target.balancer or only_load:
        return f"{target.name} will be under load"
    return f"{target.name} will be under load; {target.balancer} will be reloaded, and one server drained briefly"


def document(known: Sequence[Target]) -> dict[str, Any]:
    """Return the list of targets for JSON."""
    rows = [
        {"target": each.name, "address": each.address, "nodes": each.nodes, "impossible": each.impossible}
        for each in known
    ]
    return {"schema_version": 1, "targets": rows}
