"""Validate the firewall settings: the open ports, and the time limit for confirming new firewall rules."""

from collections.abc import Iterator
from itertools import combinations

from cluster_cli.contract.declarations import Listener
from cluster_cli.contract.service import Cluster
from cluster_cli.topology.model import Topology
from cluster_cli.topology.port_ranges import common_ports, format_ports
from cluster_cli.topology.problems import FieldPath, Problem

PORT_FIELDS = (
    "port",
    "tls_port",
    "bind",
    "write",
    "read",
    "upstream",
)  # the topology fields in which users choose a port
CONNECT_TIMEOUT_MS = 10_000  # timeout of a connection through a jump host (ConnectTimeout in contract/connection)


def ports_are_opened_once(topology: Topology) -> Iterator[Problem]:
    """Report ports of a node that are opened twice."""
    for (_, first), (i, second) in combinations(enumerate(topology.firewall.open), 2):
        if first.protocol != second.protocol or not (ports := common_ports(first.ports, second.ports)):
            continue
        first_nodes = set(first.nodes or topology.nodes)
        if common := [name for name in second.nodes or topology.nodes if name in first_nodes]:
            message = f"{second.protocol} {ports_of(ports, common[0])} opened twice"
            is_same = first.ports == second.ports
            hint = (
                "list all `sources` in one entry" if is_same else f"write ports that do not overlap {first.port}"
            )
            yield Problem(("firewall", "open", i, "port"), message, hint)


def ports_of(ports: range, node: str) -> str:
    """Return the subject and the verb of a message, such as "port 80 of web1 is"."""
    return f"{format_ports(ports)} of {node} {'is' if len(ports) == 1 else 'are'}"


def rollback_leaves_time_to_connect(topology: Topology) -> Iterator[Problem]:
    """Report a `firewall.rollback` that would undo new rules before a connection through a jump host succeeds."""
    jump_host = topology.ssh.jump or any(node.ssh.jump for node in topology.nodes.values())
    if jump_host and topology.firewall.rollback < CONNECT_TIMEOUT_MS:
        message = "is too short to reconnect through a jump host, so valid rules would be rolled back"
        yield Problem(("firewall", "rollback"), message, "use 10s or more")


def a_firewall_remains(topology: Topology) -> Iterator[Problem]:
    """Report a topology that replaces ufw and firewalld with a disabled firewall."""
    if topology.firewall.existing == "replace" and not topology.firewall.enabled:
        message = "would leave the nodes without any firewall, because `enabled` is false"
        yield Problem(("firewall", "existing"), message, "use `open` or `ignore`, or enable the firewall")


def ports_are_free(cluster: Cluster) -> Iterator[Problem]:
    """Report ports that two services use on the same node.

    If users can choose the port of only one of the services, the problem is reported at that service's port field.
    """
    seen: dict[str, dict[int | None, list[Listener]]] = {}  # by node and port; all ranges have the key None
    reported: set[FieldPath] = set()
    for listener in sorted(cluster.listeners(), key=lambda candidate: candidate.path[-1] in PORT_FIELDS):
        by_port, key = seen.setdefault(listener.node, {}), listener.port if len(listener.ports) == 1 else None
        others = (other for port in ((key, None) if key else by_port) for other in by_port.get(port, ()))
        other_services = (other for other in others if other.description != listener.description)
        conflicting = next(filter(listener.conflicts_with, other_services), None)
        if conflicting and listener.path not in reported:
            reported.add(listener.path)
            ports = common_ports(listener.ports, conflicting.ports)
            message = f"{ports_of(ports, listener.node)} already used by {conflicting.description}"
            if (
                listener.process == "haproxy"
                and not listener.address
                and listener.path[:2] == conflicting.path[:2]
            ):
                is_service = listener.path[0] != "load_balancers"
                message += ", and its entry in `load_balancers` has no single virtual IP" if is_service else ""
            yield Problem(listener.path, message, port_hint(listener, conflicting))
        by_port.setdefault(key, []).append(listener)


def port_hint(listener: Listener, conflicting: Listener) -> str:
    """Return a hint about a port that is in use."""
    if (
        listener.path[0] == conflicting.path[0] == "load_balancers"
        and listener.path[2] == conflicting.path[2] == "frontends"
    ):
        return f"choose another port, or use `routes` in {conflicting.path[3]} for other hosts and paths"
    if listener.path[0] != "firewall":
        field = listener.moved_by or conflicting.moved_by
        return f"choose another port with `{field}`" if field else "choose another port"
    split = "split the range, or " if len(listener.ports) > 1 else ""
    return f"the cluster opens this port itself; {split}set `nodes` to a list without {conflicting.node}"


RULES = (ports_are_opened_once, rollback_leaves_time_to_connect, a_firewall_remains)
