"""Frontends that a service, such as a database, adds to a load balancer so that clients can reach the service."""

from collections.abc import Iterable, Iterator
from typing import Literal

from cluster_cli.topology.backends import Backend
from cluster_cli.topology.fields import IPNetwork
from cluster_cli.topology.frontends import Frontend
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean

# A line for the `config` of a backend with `one_at_a_time`. During a failover, haproxy holds new connections until
# a server is up. Clients with a short timeout give up and connect again, so without this line, the new primary
# would get all of their attempts at once.
REJECT_ABANDONED = "tcp-request content reject if { var(txn.abandoned) -m bool }\n"


class ServiceFrontend(Frontend):
    """A frontend for the clients of a service. The frontend and its backend have the same name, `backend`.

    Attributes:
        balancer: The name of the load balancer that gets the frontend.
        through: The field of the topology that names this load balancer.
        port_field: The field of the topology that sets the port.
        servers: The settings of the backend.
        tls_only: Whether clients must log in over TLS. Drills and benchmarks send no plain requests there.
        box: The group in the picture that the servers belong to. Default: the entry with the field `through`.
        clients: The nodes that can connect in any case.
        is_public: Whether the frontend serves the user's sites. Otherwise it is a port of data.
        networks: The only networks of clients, if the service's own section names them.
    """

    mode: Literal["http", "tcp"] = "tcp"
    balancer: str
    through: FieldPath
    port_field: FieldPath
    servers: Backend
    tls_only: bool = True
    box: FieldPath = ()
    clients: tuple[str, ...] = ()
    is_public: bool = False
    networks: tuple[IPNetwork, ...] = ()


def with_service_frontends(topology: Topology, declared: Iterable[ServiceFrontend]) -> Topology:
    """Return a copy of the topology whose load balancers have these frontends and their backends."""
    balancers = dict(topology.load_balancers)
    for frontend in declared:
        if (balancer := balancers.get(frontend.balancer)) and balancer.engine == "haproxy":
            balancers[frontend.balancer] = with_frontend(balancer, frontend)
    return topology.model_copy(update={"load_balancers": balancers})


def with_frontend(balancer: LoadBalancer, frontend: ServiceFrontend) -> LoadBalancer:
    """Return the load balancer with a frontend and its backend.

    If the load balancer has exactly one virtual IP, the frontend listens only on that address. A load
    balancer node can then also run the service without a port conflict, because the service listens on the node's
    own address.
    """
    vips, name = balancer.virtual_ips, frontend.backend
    bound_frontend = frontend.model_copy(update={"address": vips[0].address if len(vips) == 1 else None})
    return balancer.model_copy(
        update={
            "frontends": {**balancer.frontends, name: bound_frontend},
            "backends": {**balancer.backends, name: frontend.servers},
        }
    )


def scheme(frontend: Frontend) -> str:
    """Return the protocol of a frontend: http, https, tcp, tls or udp."""
    plain, over_tls = {"http": ("http", "https"), "tcp": ("tcp", "tls"), "udp": ("udp", "udp")}[frontend.mode]
    return over_tls if frontend.tls else plain


def is_tls_only(frontend: Frontend) -> bool:
    """Return whether a frontend belongs to a service whose clients must log in over TLS."""
    return isinstance(frontend, ServiceFrontend) and frontend.tls_only


def port_field(balancer: str, name: str, frontend: Frontend) -> FieldPath:
    """Return the path of the topology field that sets the port of a frontend."""
    if isinstance(frontend, ServiceFrontend):
        return frontend.port_field
    return ("load_balancers", balancer, "frontends", name, "bind")


def frontend_problems(topology: Topology, declared: Iterable[ServiceFrontend]) -> Iterator[Problem]:
    """Report each frontend whose load balancer is missing, is not haproxy, or already uses the frontend's name."""
    for frontend in declared:
        name = frontend.balancer
        balancer = topology.load_balancers.get(name)
        if balancer is None:
            hint = did_you_mean(name, topology.load_balancers) or "add it"
            yield Problem(frontend.through, f'there is no "{name}" under load_balancers', hint)
        elif balancer.engine != "haproxy":
            message = f"{name} is {balancer.engine}, which cannot detect the writable node"
            yield Problem(frontend.through, message, "use a load balancer with `engine: haproxy`")
        elif frontend.backend in {**balancer.frontends, **balancer.backends}:
            message = f"{name} already uses the name `{frontend.backend}`, which the cluster needs"
            yield Problem(frontend.through, message, "rename that frontend or backend")
