"""Time synchronisation with chrony: the cluster's time servers and their clients."""

import csv
import io
from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.base.keys import hexadecimal_key
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.declarations import Listener, RestartableUnit, SecretDeclaration
from cluster_cli.contract.limits import MAX_OFFSET_SECONDS
from cluster_cli.contract.members import Members
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.contract.status import Answers, Status, StatusProblem
from cluster_cli.topology.addresses import cluster_addresses, cluster_subnet
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.sources import every_node


def ntp_vars(topology: Topology, name: str) -> dict[str, Any]:
    """Return the variables of role ntp; empty if the topology has no section `time`."""
    if topology.time is None:
        return {}
    address_of = cluster_addresses(topology)
    servers = [{"name": server, "address": str(address_of[server])} for server in topology.time.servers]
    is_server = name in topology.time.servers
    return {
        "ntp_role": "server" if is_server else "client",
        "ntp_address": str(address_of[name]),
        "ntp_servers": [] if is_server else servers,
        "ntp_peers": [server for server in servers if server["name"] != name] if is_server else [],
        "ntp_upstream": list(topology.time.upstream) if is_server else [],
        "ntp_allow": ntp_allow(topology) if is_server else [],
    }


def free_running(topology: Topology) -> str:
    """Return a warning if the clocks of existing machines follow no external time server; otherwise "".

    Labs need no warning, because their containers share the clock of the host.
    """
    if topology.is_lab or topology.time is None or topology.time.upstream:
        return ""
    return (
        f"all clocks follow that of {' or '.join(topology.time.servers)}, which has no external time source"
        " and drifts by seconds a day; name your time servers in time.upstream"
    )


@cached_per_topology
def ntp_allow(topology: Topology) -> list[str]:
    """Return the networks that can use a time server: the cluster's subnet, and nodes outside it."""
    subnet = cluster_subnet(topology)
    outside = [
        f"{address}/32" for address in cluster_addresses(topology).values() if not subnet or address not in subnet
    ]
    return ([str(subnet)] if subnet else []) + outside


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for every node if the topology has the section `time`."""
    if variables := ntp_vars(cluster.topology, node):
        yield Role("ntp", variables, ("chrony",), ("chrony",))


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the NTP port of the time servers, for the cluster's nodes."""
    address_of = cluster_addresses(topology)
    for i, name in enumerate(topology.time.servers if topology.time else ()):
        path: FieldPath = ("time", "servers", i)
        yield Listener(path, name, 123, "NTP", "chronyd", every_node(topology), address_of.get(name), "udp")


def members(topology: Topology) -> Iterator[Members]:
    """Yield the time servers. Clocks keep the time for a while without them."""
    if topology.time:
        yield Members("time", "servers", topology.time.servers, needed=0)


UNSYNCHRONISED = 3  # leap status of NTP, RFC 5905 figure 9: clock unsynchronised


def clock_state(outcome: Outcome) -> dict[str, Any]:
    """Return the state, stratum and offset in seconds, from `chronyc -c tracking` (chronyc(1))."""
    row = next(csv.reader(io.StringIO(outcome.stdout)), [])
    if outcome.rc or len(row) < 14:
        return {"synchronised": False, "offset_seconds": None, "stratum": None}
    return {
        "synchronised": row[13] != "Not synchronised" and row[13] != str(UNSYNCHRONISED),
        "offset_seconds": float(row[4]),
        "stratum": int(row[2]),
    }


def described(answers: Answers) -> dict[str, Any]:
    """Return the state of each node's clock."""
    outcomes = answers.to("time")
    return {host.name: clock_state(outcomes[host.name]) for host in answers.group("ntp")}


def problems(_: Topology, document: Mapping[str, Any]) -> Iterator[StatusProblem]:
    """Yield each reachable node whose clock is not synchronised, or too far off."""
    for name, row in document["time"].items():
        if not document["nodes"][name]["reachable"]:
            continue
        command = f"cluster exec -n {name} 'chronyc sources'"
        if not row["synchronised"]:
            yield StatusProblem(f"{name}: the clock is not synchronised", command)
        elif abs(row["offset_seconds"]) > MAX_OFFSET_SECONDS:
            yield StatusProblem(f"{name}: the clock is {row['offset_seconds']:+.3f} s off", command)


NTP = Service(
    name="ntp",
    title="Synchronise the clocks",
    roles=("ntp",),
    on_node=on_node,
    listeners=listeners,
    secrets=(
        SecretDeclaration(
            "ntp_key",
            "authenticates the answers of the cluster's time servers",
            hexadecimal_key,
            needed=lambda topology: ["ntp_key"] if topology.time else [],
            stages=("ntp",),
        ),
    ),
    members=members,
    operable=lambda topology, _: [RestartableUnit("chrony")] if topology.time else [],
    status=(
        Status(
            "time",
            lambda _, host: {"time": "chronyc -n -c tracking"} if "ntp" in host.groups else {},
            described,
            problems,
        ),
    ),
)
