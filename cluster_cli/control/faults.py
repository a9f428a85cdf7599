"""Describe the faults that `cluster drill` injects.

Each fault has a "request": a mapping that tells the program `cluster_node.drill.fault` what to do on a node.
"""

from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.drills import DrillTarget
from cluster_cli.contract.host import Host
from cluster_cli.render.workspace import Workspace

Request = Mapping[str, Any]
DISK_FULL = "disk-full"
NO_POWER = "power"  # in a lab, the container engine injects this fault
PRIMARY_LOST = "primary-lost"  # during this fault, the control machine promotes a replica
ROWS_DELETED = "rows-deleted"  # the control machine injects this fault, on the node that accepts writes
UNTIL_BEGUN = "until_begun"  # a request key; see `preparation` in the class Fault
# A starting database server waits for its peers, possibly for longer than the fault lasts. With --no-block,
# systemctl does not wait for the start to finish.
RESTART = ["systemctl", "restart", "--no-block"]
INVALID_CONFIG = "this line is no valid configuration {\n"
SERVICE_DOWN_ALERTS = ("ServiceDown", "BalancerDown", "DatabaseServerDown", "CacheServerDown")


class FaultError(ClusterError):
    """Raised if a fault could not be injected, or was injected only in part."""


class ImpossibleFaultError(FaultError):
    """Raised if a fault is not possible on this node."""


@dataclass(frozen=True)
class Victim:
    """The service and the node on which a fault is injected."""

    target: DrillTarget
    host: Host
    workspace: Workspace

    @property
    def other_nodes(self) -> list[str]:
        """Return the names of all other nodes of the cluster."""
        return [host.name for host in self.workspace.inventory.hosts if host.name != self.host.name]

    def addresses(self, nodes: Collection[str]) -> list[str]:
        """Return all addresses of these nodes."""
        hosts = (host for host in self.workspace.inventory.hosts if host.name in nodes)
        return sorted({address for host in hosts for address in (host.address, *host.addresses.values())})


@dataclass(frozen=True)
class Fault:
    """A kind of fault.

    Attributes:
        name: The last part of the drill's name.
        description: A description for the user, with the placeholders {node} and {unit}.
        request: A function that returns the request for the program that injects the fault on the node.
        applies: A function that returns whether a service can have this fault.
        preparation: A function that returns the requests for supporting faults on other nodes, by node. A
            supporting fault begins just before the main fault, and normally ends together with the main fault.
            But a supporting fault whose request has the key UNTIL_BEGUN ends as soon as the main fault has begun.
        inject: A function that injects the fault from the control machine, in place of `request`, and returns the
            Unix time at which it began. The fault must end by itself.
        needs_kernel: The reason why a node without its own kernel cannot have this fault, or "" if it can.
        needs_force: The reason why the fault needs --force, or "" if it does not. Such a fault either interrupts
            clients until the fault ends, or harms data.
        nodes: How many nodes fail. They fail one after the other, and all stay down until the fault ends. 0 means
            that all nodes of the service fail at once.
        only_this_service: Whether the node's other services keep working.
        fails_job: Whether the service's job, such as a backup, must report an error during the fault.
        logs: A function that returns the texts that a node must log during the fault.
        logged_by: The unit that must log the texts of `logs`. If it is "", the service's job must log them, or
            the service itself if it has no job.
        repeats_job: Whether the service's job is run again after the fault. The drill fails if that run fails.
        needs_copy: Whether the node must copy all data from another node before the fault ends.
        needs_health: Whether the fault needs a healthy cluster, even with --force.
        seconds: The minimum duration of the fault. This minimum is ignored if the user sets the duration.
        clients_continue: Whether clients must be served during the fault, even though the fault needs --force.
        alerts: The expected alerts. If the fault lasts long enough, at least one must be pending or firing.
        alert_delay: How many seconds it takes until the node's metrics show the fault.
    """

    name: str
    description: str
    request: Callable[[Victim], Request]
    applies: Callable[[DrillTarget], object] = lambda _: True
    preparation: Callable[[Victim], Mapping[str, Request]] = lambda _: {}
    inject: Callable[[Victim], float] | None = None
    needs_kernel: str = ""
    needs_force: str = ""
    nodes: int = 1
    only_this_service: bool = False
    fails_job: bool = False
    logs: Callable[[Host], Iterable[str]] = lambda _: ()
    logged_by: str = ""
    repeats_job: bool = False
    needs_copy: bool = False
    needs_health: bool = False
    seconds: int = 0
    clients_continue: bool = False
    alerts: tuple[str, ...] = ()
    alert_delay: int = 0

    @property
    def affects_process(self) -> bool:
        """Whether the fault affects the service's process or files, rather than the node or its network."""
        return self.only_this_service or self.name == DISK_FULL


def combine_requests(*steps: Request) -> Request:
    """Return the request to inject several faults, one after the other. They end together."""
    return {"fault": "several", "steps": steps}


def full_disk_fault(
    description: str, request: Callable[[Victim], Request], applies: Callable[[DrillTarget], object]
) -> Fault:
    """Return a fault whose request fills a disk."""
    return Fault(
        DISK_FULL,
        description,
        request,
        applies,
        needs_kernel="the containers of a lab share the disk of this machine",
        needs_force="other programs cannot write to this disk either, and may damage their files",
        alerts=("DiskFull",),
    )
