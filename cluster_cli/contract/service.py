"""`Service` holds one service's declarations. `Cluster` gives access to the declarations of all services."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from cluster_cli.contract.alerts import Alert, RecordingRule
from cluster_cli.contract.applications import application_listeners
from cluster_cli.contract.client_settings import ClientSettings
from cluster_cli.contract.connection import NO_PATHS, Access
from cluster_cli.contract.declarations import (
    Certificate,
    Confinement,
    Listener,
    MovingAddresses,
    RestartableUnit,
    SecretDeclaration,
    SystemAccount,
    Target,
)
from cluster_cli.contract.disks import DiskClaim, DiskUse
from cluster_cli.contract.drills import DrillTarget
from cluster_cli.contract.features import Cannot, Feature
from cluster_cli.contract.frontends import ServiceFrontend
from cluster_cli.contract.holdings import Holding
from cluster_cli.contract.hooks import Hook
from cluster_cli.contract.kernels import KernelNeed
from cluster_cli.contract.members import Members
from cluster_cli.contract.picture import (
    Group,
    Link,
)
from cluster_cli.contract.precheck import Precheck
from cluster_cli.contract.software import Archive, LabProgram, Software
from cluster_cli.contract.status import Status
from cluster_cli.contract.stores import DataStore, Unsaved
from cluster_cli.contract.tunnels import CERTIFICATE, PORTS, Tunnel, identity, needed_by_node
from cluster_cli.topology.addresses import traffic_addresses
from cluster_cli.topology.applications import Application
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Monitoring
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.sources import node_sources

Rule = Callable[[Topology], Iterable[Problem]]


@dataclass(frozen=True)
class Role:
    """An Ansible role on one node.

    Attributes:
        packages: The neutral names of the packages that the role `base` installs for it (see `Platform.packages`).
        later_packages: The neutral names of the packages that the role may install itself, for bundles.
        archives: The archives that the role unpacks.
        units: The systemd units that must run.
        metrics: The paths of the files to which the role's programs write metrics, in Prometheus's text format.
        collectors: The further collectors that the node exporter needs for the role.
        disables: The services of packages that the role keeps from starting, with a drop-in named 50-cluster.conf.
            If one is in use, `cluster up` asks, and then stops it.
        conflicts: The services that must not be in use when the role is set up. `cluster up` refuses otherwise.
        controls: The units that the role's server starts and stops itself. No run stops them.
        mounts: The directories on which the role mounts a file system after the stage `base`. That stage leaves
            out the packages that would write there, and their own roles install them.
    """

    name: str
    variables: Mapping[str, Any]
    packages: tuple[str, ...] = ()
    units: tuple[str, ...] = ()
    metrics: tuple[str, ...] = ()
    disables: tuple[str, ...] = ()
    conflicts: tuple[str, ...] = ()
    controls: tuple[str, ...] = ()
    collectors: tuple[str, ...] = ()
    mounts: tuple[str, ...] = ()
    later_packages: tuple[str, ...] = ()
    archives: tuple[Archive, ...] = ()


def no_items(*_: object) -> tuple[()]:
    """Return an empty tuple. This is the default for the functions of a `Service`."""
    return ()


@dataclass(frozen=True, eq=False)
class Service:
    """All declarations of a service. A service is a stage of `cluster up`, with a playbook of the same name.

    Most fields are pure functions of the topology. Omit the fields that the service does not need.

    `rules`, `kernels`, `listeners` and `members` also get invalid topologies, which may name unknown nodes.

    Attributes:
        name: The name of the stage and of its playbook.
        title: The title that `cluster up` shows. The name of each play in the playbook must begin with this title.
        roles: The names of the roles, in the order in which they are applied.
        on_node: Returns the service's roles on a node.
        on_node_last: Like `on_node`, for roles that depend on the node's other roles. It is called last, and
            receives those other roles as its third argument.
        rules: The validation rules that need only the topology.
        cluster_rules: The validation rules that need the declarations of all services.
        role_rules: Like `cluster_rules`, for rules that need the nodes' roles. Roles can be computed only for a
            valid topology, so these rules run only if the others find no problem.
        software: Returns the packages that the service needs, as far as some operating systems lack them.
        lab_programs: The programs that the control machine needs for a lab with the service.
        kernels: Returns what the service needs from the kernel of its nodes, so that a lab can pick their kind.
        disks: Returns the disks that the service's roles format.
        holdings: Returns the entries of the topology that name or locate data or work. `up` asks before it
            applies an edit that would drop or hide one.
        disk_claims: Returns all disks that the service writes to. It also gets invalid topologies.
        members: Returns the service's groups of nodes, and what the loss of a node means for each group. Commands
            such as `cluster upgrade` and `cluster node` use the groups to decide whether a node may be taken out
            of service.
        moving_addresses: Returns the addresses that move between nodes, with the nodes that can have them.
        frontends: Returns the frontends that load balancers need so that clients can reach the service.
        listeners: Returns the ports on which the service listens. The firewall opens them.
        tunnels: Returns the connections that need IPsec. It also gets invalid topologies.
        certificates: Returns the TLS certificates that the service needs on a node.
        secrets: The passwords and keys that the service needs.
        client_settings: Returns the settings with which one of the user's applications connects from a node.
        metrics: Returns the targets that Prometheus scrapes.
        alerts: Returns the service's alerting rules, after the recording rules that they use.
        dashboards: The name of the module whose tuple DASHBOARDS has the service's dashboards. It is a name, so
            that only a cluster with Grafana pays for the import.
        restartable_units: Returns the systemd units on a node that operators may restart.
        log_files: Returns the log files that the service writes on a node, as (service, path) pairs. Logs in the
            systemd journal are not listed.
        stores: Returns the service's stores of data, whether they are backed up or not.
        drills: Returns the targets into which `cluster drill` can inject faults.
        status: The service's parts of the output of `cluster status`.
        picture: Returns the service's groups of nodes for the picture and the status page, and their links.
        precheck: Checks the nodes before a run changes them.
        not_in_twin: The fields that reach beyond the cluster, which a rehearsal must leave out, by what its report
            calls them. `*` stands for every key or index.
        in_twin: The fields that a twin gets instead of the cluster's, by the path of their section if it has that.
        shown_in: The dashboard of another service that shows this one, if it has none of its own.
        cannot: The shared features that lack the service, or a part of it. A service with `members` needs an entry
            for each feature that its other fields do not provide.
        hooks: The service's code for each hook, as "MODULE:NAME" below cluster_cli/control.
        needs: The names of the services that must be set up first, if the topology has them. They come earlier in
            `SERVICES`, and never run in parallel with this service.
        accounts: Returns the system accounts of the servers that a topology asks for.
        data_folders: The directories that `cluster down` keeps and names, as {shell pattern: "the ..."}. Every
            node is searched for all of them, so also list those that earlier releases used.
        without_data: The roles that do not use the service's data folders. Most must report a missing disk.
        backed_up: The keys of `data_folders` whose data is in the backups, through `stores` or in another way.
        not_backed_up: Why each other key of `data_folders` is not, as the end of "It is not backed up, because".
        data_advice: How to move the data of a server that was in use before `cluster` came. A key is the
            beginning of the name of a unit, program or package. The longest key that matches applies.
        confined: The service's daemons that SELinux confines.
        masked_units: The units of the service's packages that any role may mask. `cluster down` unmasks them.
        waits_for_peers: The systemd services, without suffix, whose start at boot waits for other nodes.
        stop_if_removed: The systemd units to stop on a node that no longer has the service.
        renews_certificates: Whether the service's roles keep certificates of their own. They name them in the
            variable `cluster_own_certificates`, and renew those in `certificates_to_renew`.
        may_fail: Whether a run continues after this service's stage failed.
        starts_jointly: Whether the nodes decide jointly which of them starts first. If so, the stage can fail when
            it is limited to a single node. Error messages therefore advise repeating the stage on all nodes.
        applies_together: Whether all roles of the service are applied on all its nodes if one role on one node
            has changed.
        independent: Whether the stage can run in parallel with other independent stages, on different nodes. Set
            it only for a stage that spends much time waiting, because the extra Ansible processes cost seconds.
    """

    name: str
    title: str
    roles: tuple[str, ...]
    on_node: Callable[[Cluster, str], Iterable[Role]] = no_items
    on_node_last: Callable[[Cluster, str, Sequence[Role]], Iterable[Role]] = no_items
    rules: tuple[Rule, ...] = ()
    cluster_rules: tuple[Callable[[Cluster], Iterable[Problem]], ...] = ()
    role_rules: tuple[Callable[[Cluster], Iterable[Problem]], ...] = ()
    software: Callable[[Topology], Iterable[Software]] = no_items
    lab_programs: tuple[LabProgram, ...] = ()
    kernels: Callable[[Topology], Iterable[KernelNeed]] = no_items
    disks: Callable[[Topology], Iterable[DiskUse]] = no_items
    holdings: Callable[[Topology], Iterable[Holding]] = no_items
    disk_claims: Callable[[Topology], Iterable[DiskClaim]] = no_items
    members: Callable[[Topology], Iterable[Members]] = no_items
    moving_addresses: Callable[[Topology], Iterable[MovingAddresses]] = no_items
    frontends: Callable[[Topology], Iterable[ServiceFrontend]] = no_items
    listeners: Callable[[Topology], Iterable[Listener]] = no_items
    tunnels: Callable[[Topology], Iterable[Tunnel]] = no_items
    certificates: Callable[[Topology, str], Iterable[Certificate]] = no_items
    secrets: tuple[SecretDeclaration, ...] = ()
    client_settings: Callable[[Topology, Application, str], Iterable[ClientSettings]] = no_items
    metrics: Callable[[Topology], Iterable[Target]] = no_items
    alerts: Callable[[Topology, Monitoring], Iterable[Alert | RecordingRule]] = no_items
    dashboards: str = ""
    restartable_units: Callable[[Topology, str], Iterable[RestartableUnit]] = no_items
    log_files: Callable[[Topology, str], Iterable[tuple[str, str]]] = no_items
    stores: Callable[[Topology], Iterable[DataStore | Unsaved]] = no_items
    drills: Callable[[Topology], Iterable[DrillTarget]] = no_items
    status: tuple[Status[Any], ...] = ()
    picture: Callable[[Topology], Iterable[Group | Link]] = no_items
    precheck: Precheck | None = None
    not_in_twin: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    in_twin: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    shown_in: str = ""
    cannot: Mapping[Feature, Cannot] = field(default_factory=dict)
    hooks: Mapping[Hook, str] = field(default_factory=dict)
    needs: tuple[str, ...] = ()
    accounts: Callable[[Topology], Iterable[SystemAccount]] = no_items
    data_folders: Mapping[str, str] = field(default_factory=dict)
    without_data: tuple[str, ...] = ()
    backed_up: tuple[str, ...] = ()
    not_backed_up: Mapping[str, str] = field(default_factory=dict)
    data_advice: Mapping[str, str] = field(default_factory=dict)
    confined: tuple[Confinement, ...] = ()
    masked_units: tuple[str, ...] = ()
    waits_for_peers: tuple[str, ...] = ()
    stop_if_removed: tuple[str, ...] = ()
    renews_certificates: bool = False
    may_fail: bool = False
    starts_jointly: bool = False
    applies_together: bool = False
    independent: bool = False


Services = tuple[Service, ...]


@dataclass(frozen=True, eq=False)
class Cluster:
    """A topology together with all services. Through it, a service reads the other services' declarations.

    Attributes:
        access: The paths on the control machine. They are empty while the topology is being validated.
    """

    topology: Topology
    services: Services
    access: Access = NO_PATHS

    def managed_listeners(self) -> tuple[Listener, ...]:
        """Return every port that a service of the cluster listens on."""
        return managed_listeners(self.topology, self.services)

    def listeners(self) -> tuple[Listener, ...]:
        """Return all ports: those of the cluster's services, and those of unmanaged applications."""
        return listeners(self.topology, self.services)

    def listeners_by_node(self) -> Mapping[str, Sequence[Listener]]:
        """Return all ports by node. Nodes without ports are omitted."""
        return listeners_by_node(self.topology, self.services)

    def certificates(self, node: str) -> tuple[Certificate, ...]:
        """Return the certificates of a node."""
        return certificates(self.topology, self.services, node)

    def tunnels(self, node: str) -> Sequence[Tunnel]:
        """Return the connections of a node that IPsec protects."""
        return tunnels(self.topology, self.services).get(node, ())

    def kernel_needs(self, node: str) -> Sequence[KernelNeed]:
        """Return what the services need from a node's kernel."""
        return kernel_needs(self.topology, self.services).get(node, ())

    def moving_addresses(self) -> Iterator[MovingAddresses]:
        """Yield the addresses that move between nodes."""
        return (row for service in self.services for row in service.moving_addresses(self.topology))

    def gaps(self, feature: Feature) -> dict[str, Cannot]:
        """Return the gaps of a feature that this topology has, by the service's name."""
        declared = ((service, service.cannot[feature]) for service in self.services if feature in service.cannot)
        return {it.name: gap for it, gap in declared if any((gap.found_at or it.members)(self.topology))}

    def members(self) -> tuple[Members, ...]:
        """Return each service's groups of nodes. Services in which only one node accepts writes come first."""
        declared = [tuple(service.members(self.topology)) for service in self.services]
        ordered = sorted(declared, key=lambda groups: not any(group.state for group in groups))
        return tuple(group for groups in ordered for group in groups)

    def restartable_units(self, node: str) -> Iterator[RestartableUnit]:
        """Yield the systemd units that operators may restart on a node."""
        return (unit for service in self.services for unit in service.restartable_units(self.topology, node))

    def log_files(self, node: str) -> Iterator[tuple[str, str]]:
        """Yield the log files of a node, as (service, path) pairs."""
        return (file for service in self.services for file in service.log_files(self.topology, node))


@cached_per_topology
def managed_listeners(topology: Topology, services: Services) -> tuple[Listener, ...]:
    """Return every port that a service of the cluster listens on."""
    declared = (listener for service in services for listener in service.listeners(topology))
    return (*declared, *dict.fromkeys(metrics_listeners(topology, services)), *ipsec_listeners(topology, services))


@cached_per_topology
def tunnels(topology: Topology, services: Services) -> Mapping[str, list[Tunnel]]:
    """Return the connections that IPsec protects, by node."""
    return needed_by_node(topology, (tunnel for service in services for tunnel in service.tunnels(topology)))


def ipsec_listeners(topology: Topology, services: Services) -> Iterator[Listener]:
    """Yield the ports of IPsec. Only the nodes at the other ends may connect to them."""
    for node, own in tunnels(topology, services).items():
        peers = dict.fromkeys((it.client if it.server == node else it.server, it.network) for it in own)
        sources = tuple(source for peer, network in peers for source in node_sources(topology, (peer,), network))
        for port in PORTS:
            yield Listener(("network", "trusted"), node, port, "IPsec", "charon-systemd", sources, protocol="udp")


def metrics_listeners(topology: Topology, services: Services) -> Iterator[Listener]:
    """Yield the ports that serve metrics. Only the monitoring nodes may connect to them."""
    if topology.monitoring is None:
        return
    addresses = traffic_addresses(topology, "management")
    sources = node_sources(topology, topology.monitoring.nodes, "management")
    for service in services:
        for target in service.metrics(topology):
            path = ("monitoring",)
            yield Listener(
                path,
                target.node,
                target.port,
                target.description,
                target.process,
                sources,
                addresses.get(target.node),
            )


@cached_per_topology
def listeners(topology: Topology, services: Services) -> tuple[Listener, ...]:
    """Return all ports: first those of the cluster's services, then those of applications."""
    managed = managed_listeners(topology, services)
    ports = {(listener.node, listener.port) for listener in managed if listener.protocol == "tcp"}
    ports -= {(listener.node, listener.port) for listener in managed if listener.forwarded}
    return (*managed, *application_listeners(topology, ports))


@cached_per_topology
def listeners_by_node(topology: Topology, services: Services) -> Mapping[str, list[Listener]]:
    """Return all ports by node."""
    by_node: dict[str, list[Listener]] = {}
    for listener in listeners(topology, services):
        by_node.setdefault(listener.node, []).append(listener)
    return by_node


@cached_per_topology
def kernel_needs(topology: Topology, services: Services) -> Mapping[str, list[KernelNeed]]:
    """Return what the services need from kernels, by node."""
    by_node: dict[str, list[KernelNeed]] = {}
    for need in (need for service in services for need in service.kernels(topology)):
        for node in need.nodes:
            by_node.setdefault(node, []).append(need)
    return by_node


@cached_per_topology
def certificates(topology: Topology, services: Services, node: str) -> tuple[Certificate, ...]:
    """Return the certificates of a node."""
    declared = (certificate for service in services for certificate in service.certificates(topology, node))
    ipsec = Certificate(CERTIFICATE, (identity(topology, node),), usage="both")
    return (*dict.fromkeys(declared), *([ipsec] if node in tunnels(topology, services) else []))
