"""What a service tells the user's applications, so that they can connect to it."""

from collections.abc import Mapping
from dataclasses import dataclass

from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import client_names

Values = Mapping[str, str | int | bool | list[str]]


@dataclass(frozen=True)
class ClientSettings:
    """The settings with which an application uses one database, cache or share.

    Attributes:
        section: The section of the topology that has the entry, such as `databases`.
        name: The name of the entry.
        values: The settings, without the password.
        secret: The name of the secret that has the password; empty if there is none.
    """

    section: str
    name: str
    values: Values
    secret: str = ""


def balancer_values(topology: Topology, balancer: str) -> Values:
    """Return the settings `host` and `hosts` for a load balancer, and `host_name` if it has a virtual IP."""
    names, addresses = client_names(topology, topology.load_balancers[balancer])
    return {"host": addresses[0], "hosts": addresses, **({"host_name": names[0]} if names else {})}
