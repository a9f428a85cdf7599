"""Rules on the firewall: open ports, and the time to confirm new rules."""

from collections.abc import Iterator
from itertools import combinations

from cluster_cli.contract.declarations import Listener
from cluster_cli.contract.service import Cluster
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem

CHANGEABLE = ("port", "bind", "write", "read", "upstream")  # fields with ports that users choose
CONNECT_MS = 10_000  # timeout of a connection through a jump host (ConnectTimeout in contract/connection)


def ports_are_opened_once(topology: Topology) -> Iterator[Problem]:
    """Report ports of a node that are opened twice."""
    for (_, first), (i, second) in combinations(enumerate(topology.firewall.open), 2):
        if (first.port, first.protocol) != (second.port, second.protocol):
            continue
        first_nodes = set(first.nodes or topology.nodes)
        if common := [name for name in second.nodes or topology.nodes if name in first_nodes]:
            what = f"{second.protocol} port {second.port} of {common[0]} is opened twice"
            yield Problem(("firewall", "open", i, "port"), what, "list all `sources` in one entry")


def rollback_leaves_time_to_connect(topology: Topology) -> Iterator[Problem]:
    """Report a rollback time that is too short for connections through a jump host."""
    jumps = topology.ssh.jump or any(node.ssh.jump for node in topology.nodes.values())
    if jumps and topology.firewall.rollback < CONNECT_MS:
        what = "too short to reconnect through a jump host: valid rules would be rolled back"
        yield Problem(("firewall", "rollback"), what, "use 10s or more")


def ports_are_free(cluster: Cluster) -> Iterator[Problem]:
    """Report ports that two services of a node use. The problem is reported at the port that users can change."""
    seen: dict[tuple[str, int], list[Listener]] = {}
    reported: set[FieldPath] = set()
    for listener in sorted(cluster.listeners(), key=lambda each: each.path[-1] in CHANGEABLE):
        others = seen.setdefault((listener.node, listener.port), [])
        rivals = (other for other in others if other.description != listener.description)
        rival = next(filter(listener.collides, rivals), None)
        if rival and listener.path not in reported:
            reported.add(listener.path)
            what = f"port {listener.port} of {listener.node} is already used by {rival.description}"
            yield Problem(listener.path, what, port_hint(listener, rival))
        others.append(listener)


def port_hint(listener: Listener, rival: Listener) -> str:
    """Return a hint about a port that is in use."""
    if listener.path[0] == rival.path[0] == "load_balancers" and listener.path[2] == rival.path[2] == "frontends":
        return f"choose another port, or use `routes` in {rival.path[3]} for other hosts and paths"
    if listener.path[0] != "firewall":
        return "choose another port"
    return f"the cluster opens this port itself; set `nodes` to the other nodes, without {rival.node}"


RULES = (ports_are_opened_once, rollback_leaves_time_to_connect)
