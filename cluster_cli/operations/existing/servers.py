"""Find servers in use that are of a kind that a run sets up or disables, or that occupy a port of the cluster.

The kinds are derived from what the services declare: the units and packages of their roles, and their listeners.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from cluster_cli.contract.declarations import Listener
from cluster_cli.contract.service import Role
from cluster_cli.operations.existing import services
from cluster_cli.operations.existing.data_advice import data_advice
from cluster_cli.operations.existing.replaced import ReplacedService
from cluster_cli.operations.existing.services import STATELESS
from cluster_cli.render.cluster import cluster_of
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology
from cluster_cli.topology.platforms import platform_of
from cluster_node.sent.existing.services import CONFIGS

# Roles use these system services and tools next to the machine's own use of them, and replace nothing.
SHARED = {"ssh", "sshd", "rsyslog", "rsyslogd", "nftables", "socat", "rsync", "python3", "java"}
# databases.py checks the database servers, and services.py the time servers.
CHECKED_ELSEWHERE = {"mariadb", "mysql", *services.TIME_SERVERS}
DROP_IN = "/etc/systemd/system/{}.service.d/50-cluster.conf"


@dataclass(frozen=True)
class Server:
    """A server on a node. sent/existing/servers.py describes the attributes."""

    unit: str
    program: str
    package: str
    running: bool
    untouched: bool
    sockets: Sequence[tuple[str, str, int]]
    paths: Sequence[str]

    @property
    def name(self) -> str:
        """The name of the server in messages."""
        return self.unit or self.program or "a server in the kernel"

    @property
    def kinds(self) -> set[str]:
        """The names by which a declaration can refer to this server."""
        parts = self.program.split(".")
        java_packages = parts[:-1] if parts[-1][:1].isupper() else []
        return {self.unit.partition("@")[0], self.program, self.package, *java_packages} - {""}

    @property
    def ports(self) -> tuple[int, ...]:
        """The TCP ports of the server."""
        return tuple(sorted({port for protocol, _, port in self.sockets if protocol == "tcp"}))

    def __str__(self) -> str:
        addresses = [f"{ip}:{port}" if ip else f"port {port}" for kind, ip, port in self.sockets if kind == "tcp"]
        places = [place for place in dict.fromkeys([*addresses, *self.paths]) if not place.startswith("::1:")]
        where = ", ".join(places[:4]) if self.running else "starts at boot"
        return f"{self.name} ({where})" if where else self.name

    def blocks(self, listener: Listener) -> bool:
        """Return whether this server occupies the port of a listener."""
        return any(
            (protocol, port) == (listener.protocol, listener.port)
            and services.is_conflict({"address": address}, listener)
            for protocol, address, port in self.sockets
        )


@cached_per_topology
def roles_on(topology: Topology, node: str) -> list[tuple[str, Role]]:
    """Return the roles of a node, each with its stage. Their packages have the names of the node's system."""
    cluster, names = cluster_of(topology), platform_of(topology, node).package_names
    roles = [(service.name, role) for service in cluster.services for role in service.on_node(cluster, node)]
    first = [role for _, role in roles]
    roles += [(item.name, role) for item in cluster.services for role in item.on_node_last(cluster, node, first)]
    return [(stage, replace(role, packages=tuple(names(*role.packages)))) for stage, role in roles]


@cached_per_topology
def listener_stages(topology: Topology) -> dict[tuple[str, int], str]:
    """Return the stage that opens each port, by node and port. The ports for metrics are omitted."""
    declared = cluster_of(topology).services
    return {(item.node, item.port): service.name for service in declared for item in service.listeners(topology)}


def listeners_on(topology: Topology, node: str) -> list[tuple[str, Listener]]:
    """Return the ports on which the cluster's programs listen on a node, each with its stage."""
    stages, listeners = listener_stages(topology), cluster_of(topology).listeners_by_node().get(node, ())
    return [(stages.get((node, item.port), "monitoring"), item) for item in listeners if item.is_managed]


def packages_on(topology: Topology, node: str) -> list[str]:
    """Return the packages of a node's roles. They are the arguments of sent/existing/servers.py."""
    return sorted({package for _, role in roles_on(topology, node) for package in role.packages})


def servers_in_use(
    topology: Topology, node: str, report: Mapping[str, Any], known: Mapping[str, Any], stages: Collection[str]
) -> Iterator[ReplacedService]:
    """Yield the servers of a node that these stages affect, unless the user agreed to that in an earlier run.

    Args:
        report: The node's output of sent/existing/servers.py.
        known: The node's output of sent/existing/services.py.
    """
    roles, listeners, managed = roles_on(topology, node), listeners_on(topology, node), set(report["managed"])
    declared = {unit for _, role in roles for unit in role.units}
    for server in merged([Server(**entry) for entry in report["servers"]], declared, roles):
        if server.untouched or server.unit.startswith("cluster-"):
            continue
        if server.unit in managed:
            found = list(left_running(node, server, roles))
        else:
            found = [
                *([] if server.unit in known["configs"] else same_unit(node, server, roles, managed)),
                *([] if server.unit in declared else occupied_ports(node, server, listeners)),
                *([] if server.unit in declared else same_kind(node, server, roles, listeners, managed)),
            ]
        due = [item for item in found if item.stage in stages]
        if due and (due[0].refused or due[0].key not in known["accepted"]):
            yield due[0]


def merged(
    servers: Sequence[Server], declared: Collection[str], roles: Sequence[tuple[str, Role]]
) -> list[Server]:
    """Return the servers, with one entry for all programs of a unit that a role declares."""
    units = {*declared, *(unit for _, role in roles for unit in (*role.disables, *role.conflicts))}
    by_key: dict[tuple[str, str], Server] = {}
    for server in servers:
        key = (server.unit, "" if server.unit in units else server.program)
        if first := by_key.get(key):
            server = replace(first, sockets=[*first.sockets, *server.sockets], paths=[*first.paths, *server.paths])
        by_key[key] = server
    return list(by_key.values())


def entry(node: str, server: Server, stage: str, effect: str, keep: str) -> ReplacedService:
    """Return the entry for a server. The advice in `keep` is followed by how to move the server's data."""
    advice = keep + data_advice(server.kinds)
    return ReplacedService(node, server.name, stage, f"{server} {effect}", advice, server.ports)


def same_unit(
    node: str, server: Server, roles: Sequence[tuple[str, Role]], managed: Collection[str]
) -> Iterator[ReplacedService]:
    """Yield an entry if a role refuses, disables or reconfigures the server's own unit."""
    for stage, role in roles:
        other_node = f"use another node than {node} for {role.name}"
        if server.unit in role.conflicts and not is_set_up(role, managed):
            effect = f"cannot run on a node with the cluster's role {role.name}"
            keep = f"{other_node}. To give it up: `systemctl disable --now {server.unit}`"
            yield replace(entry(node, server, stage, effect, keep), refused=True)
        elif server.unit in role.disables:
            effect = f"will be stopped and disabled, because the cluster sets up its own {role.name}"
            stop = (f"{server.unit}.service", DROP_IN.format(server.unit))
            yield replace(entry(node, server, stage, effect, other_node), stop_for_port=stop)
        elif server.unit in role.units and not server.kinds & (SHARED | CHECKED_ELSEWHERE | STATELESS):
            effect = "will restart with the cluster's settings, and its present clients can lose access"
            yield entry(node, server, stage, effect, other_node)


def occupied_ports(
    node: str, server: Server, listeners: Sequence[tuple[str, Listener]]
) -> Iterator[ReplacedService]:
    """Yield an entry for each port of the cluster that the server occupies."""
    for stage, listener in listeners:
        if not server.blocks(listener) or is_expected(server, listener):
            continue
        needs = f"{listener.description} needs port {listener.port}"
        if listener.process in services.PORT_CLAIMING_PROGRAMS and server.unit:
            stop = (f"{server.unit}.service", CONFIGS[listener.process])
            item = entry(node, server, stage, f"will be stopped, because {needs}", "move it to another port")
            yield replace(item, stop_for_port=stop)
        else:
            keep = f"move it to another port, or use another node than {node}. To give it up, stop and disable it"
            yield replace(entry(node, server, stage, f"is in the way, because {needs}", keep), refused=True)


def is_expected(server: Server, listener: Listener) -> bool:
    """Return whether a server may be on a listener's port, because another check or the role itself handles it."""
    if listener.process in ("sshd", "chronyd"):
        return True
    if listener.process in services.PORT_CLAIMING_PROGRAMS:  # services.py reports the ports of the network
        return bool(server.unit) and any(
            port == listener.port and not address.startswith("127.") for _, address, port in server.sockets
        )
    is_database = server.program in (*services.DATABASE_PROCESSES, "systemd")  # systemd holds mariadb.socket
    return is_database and listener.process in services.DATABASE_PROCESSES


def same_kind(
    node: str,
    server: Server,
    roles: Sequence[tuple[str, Role]],
    listeners: Sequence[tuple[str, Listener]],
    managed: Collection[str],
) -> Iterator[ReplacedService]:
    """Yield an entry if a role is about to set up a second server of this kind."""
    if server.unit in CHECKED_ELSEWHERE or any(server.blocks(listener) for _, listener in listeners):
        return
    for stage, role in roles:
        programs = {listener.process for name, listener in listeners if name == stage}
        kinds = {*role.units, *role.disables, *role.packages, *programs} - SHARED
        if role.units and not is_set_up(role, managed) and server.kinds & kinds:
            effect = f"stays as it is. The cluster sets up its own {role.name} next to it, without its data"
            yield entry(node, server, stage, effect, f"confirm, or use another node than {node} for {role.name}")


def left_running(node: str, server: Server, roles: Sequence[tuple[str, Role]]) -> Iterator[ReplacedService]:
    """Yield a notice if an earlier run disabled the server, but did not stop it."""
    for stage, role in roles:
        if server.unit in role.disables and server.running:
            effect = f"still runs, but will not start again, because the cluster has its own {role.name} here"
            yield replace(entry(node, server, stage, effect, "move it to another machine"), asks=False)


def is_set_up(role: Role, managed: Collection[str]) -> bool:
    """Return whether an earlier run has set up the role on the node."""
    return any(unit in managed for unit in role.units)
