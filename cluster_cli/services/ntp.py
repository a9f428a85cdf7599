"""Declare the NTP service, in which chrony synchronises all clocks with the cluster's time servers."""

import csv
import io
from collections.abc import Iterator
from typing import Any, TypedDict

from cluster_cli.base.keys import hexadecimal_key
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.declarations import Confinement, Listener, RestartableUnit, SecretDeclaration
from cluster_cli.contract.document import Document
from cluster_cli.contract.features import Cannot, without_drill
from cluster_cli.contract.limits import MAX_OFFSET_SECONDS
from cluster_cli.contract.members import Members
from cluster_cli.contract.picture import Group, Layer, unit_line
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.topology.addresses import cluster_addresses, cluster_subnet
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology
from cluster_cli.topology.platforms import platform_of
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.sources import all_node_sources


def ntp_vars(topology: Topology, name: str) -> dict[str, Any]:
    """Return the variables of the role `ntp`. The result is empty if the topology has no `time` section."""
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
        "ntp_own_sources": is_server and uses_own_sources(topology),
        "ntp_allow": allowed_networks(topology) if is_server else [],
    }


def uses_own_sources(topology: Topology) -> bool:
    """Return whether the time servers keep their machines' sources. Those of a lab have the host's time."""
    return bool(
        topology.time and "upstream" not in topology.time.model_fields_set and not topology.traits.on_this_machine
    )


def no_upstream_warning(topology: Topology) -> str:
    """Return a warning if a closed site may depend on a public pool for its time. Otherwise, return ""."""
    if not (topology.system.bundle and uses_own_sources(topology)):
        return ""
    return (
        "a time server without sources of its own gets its distribution's pool, which a closed site cannot reach."
        " List your time servers in `time.upstream`"
    )


@cached_per_topology
def allowed_networks(topology: Topology) -> list[str]:
    """Return the networks that may query the time servers: the cluster's subnet, and each node outside it."""
    subnet = cluster_subnet(topology)
    outside = [
        f"{address}/32" for address in cluster_addresses(topology).values() if not subnet or address not in subnet
    ]
    return ([str(subnet)] if subnet else []) + outside


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for every node if the topology has a `time` section."""
    if variables := ntp_vars(cluster.topology, node):
        yield Role("ntp", variables, ("ntp",), (platform_of(cluster.topology, node).names.chrony_unit,))


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the NTP port of each time server. All nodes of the cluster may connect to it."""
    address_of = cluster_addresses(topology)
    for i, name in enumerate(topology.time.servers if topology.time else ()):
        path: FieldPath = ("time", "servers", i)
        yield Listener(path, name, 123, "NTP", "chronyd", all_node_sources(topology), address_of.get(name), "udp")


def members(topology: Topology) -> Iterator[Members]:
    """Yield the time servers as a group. None has to stay up, because clocks remain accurate for a while."""
    if topology.time:
        yield Members("time", "servers", topology.time.servers, needed=0)


UNSYNCHRONISED = 3  # NTP's leap indicator for "clock unsynchronised" (RFC 5905, figure 9)


class ClockRow(TypedDict):
    """The state of a node's clock. The numbers are None if chrony does not answer."""

    synchronised: bool
    offset_seconds: float | None
    stratum: int | None


def clock_state(outcome: Outcome) -> ClockRow:
    """Parse the output of `chronyc -c tracking` into the clock's state, offset and stratum (see chronyc(1))."""
    row = next(csv.reader(io.StringIO(outcome.stdout)), [])
    if outcome.rc or len(row) < 14:
        return {"synchronised": False, "offset_seconds": None, "stratum": None}
    return {
        "synchronised": row[13] != "Not synchronised" and row[13] != str(UNSYNCHRONISED),
        "offset_seconds": float(row[4]),
        "stratum": int(row[2]),
    }


def describe_clocks(answers: QueryResults) -> dict[str, ClockRow]:
    """Return the state of each node's clock."""
    outcomes = answers.for_query("time")
    return {host.name: clock_state(outcomes[host.name]) for host in answers.hosts_with_role("ntp")}


def problems(_: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield a problem for each reachable node whose clock is not synchronised or has too large an offset."""
    for name, row in STATUS.of(document).items():
        if not document["nodes"][name]["reachable"] or "time" in document["nodes"][name]["unanswered"]:
            continue
        command = f"cluster exec -n {name} 'chronyc sources'"
        if not row["synchronised"]:
            yield StatusProblem(f"{name}: the clock is not synchronised", command)
        elif abs(row["offset_seconds"] or 0) > MAX_OFFSET_SECONDS:
            yield StatusProblem(f"{name}: the clock is {row['offset_seconds']:+.3f} s off", command)


def picture(topology: Topology) -> Iterator[Group]:
    """Yield the time servers."""
    if nodes := topology.time.servers if topology.time else ():
        lines = (unit_line("servers", "chrony", nodes),)
        yield Group(("time",), "Time", Layer.SUPPORT, nodes, lines=lines)


STATUS: Status[dict[str, ClockRow]] = Status(
    "time",
    lambda _, host: {"time": "chronyc -n -c tracking"} if "ntp" in host.groups else {},
    describe_clocks,
    problems,
)
NTP = Service(
    name="ntp",
    title="Synchronise the clocks",
    roles=("ntp",),
    on_node=on_node,
    picture=picture,
    listeners=listeners,
    secrets=(
        SecretDeclaration(
            "ntp_key",
            "authenticates the answers of the cluster's time servers",
            hexadecimal_key,
            needed_names=lambda topology: ["ntp_key"] if topology.time else [],
            stages=("ntp",),
        ),
    ),
    members=members,
    restartable_units=lambda topology, node: (
        [RestartableUnit(platform_of(topology, node).names.chrony_unit)] if topology.time else []
    ),
    status=(STATUS,),
    confined=(
        Confinement(("ntp",), "chronyd_t", rules=("(allow init_t chronyc_t (process2 (nnp_transition)))",)),
    ),
    not_in_twin={"outside time servers": ("time.upstream",)},
    cannot={"backup": Cannot("time servers hold no data"), "drills": without_drill("the time")},
    shown_in="nodes",
)
