"""Compute the state of each path from the replies of the nodes. This module does no I/O."""

from collections.abc import Iterator

from cluster_cli.contract.document import Document
from cluster_cli.contract.host import Host
from cluster_cli.contract.mount_status import mount_status
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.unknown import UNKNOWN
from cluster_cli.services.san import luns
from cluster_cli.topology.model import Topology

QUERY = "python3 -IB /usr/local/lib/cluster/san paths"
UP, DOWN = "up", "down"
Part = dict[str, dict[str, dict[str, str]]]  # "up", "down" or "unknown", by node, LUN and portal


def describe(answers: QueryResults) -> Part:
    """Return the part `san` of the status document."""
    topology, outcomes, part = answers.topology, answers.for_query("san"), Part()
    portals = luns.portals(topology, topology.san) if topology.san else []
    for host in answers.hosts_with_role("san"):
        working: dict[str, list[str]] = outcomes[host.name].json({})
        part[host.name] = {
            name: {
                portal: UNKNOWN if name not in working else UP if portal in working[name] else DOWN
                for portal in portals
            }
            for name in luns.luns_on(topology, host.name)
        }
    return part


def problems(_: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield each LUN without a path, and each portal through which a node lacks a path to its other LUNs."""
    for node, own in STATUS.of(document).items():
        command, lacking = f"cluster logs -n {node} -s iscsid", dict[str, list[str]]()
        for name, paths in own.items():
            if UP in paths.values():
                for portal in (portal for portal, state in paths.items() if state == DOWN):
                    lacking.setdefault(portal, []).append(name)
            elif DOWN in paths.values():
                yield StatusProblem(f"{node} has no path to the LUN {name}", command)
            elif document["nodes"][node]["reachable"]:
                yield StatusProblem(f"{node} does not report its paths to the LUN {name}", "cluster up")
        for portal, names in lacking.items():
            yield StatusProblem(f"{node}: the path through {portal} to {', '.join(names)} is down", command)


def rows(part: Part) -> Iterator[tuple[str, str]]:
    """Yield the rows for the table of `cluster status`."""
    for node, own in part.items():
        for name, paths in own.items():
            states = (f"{portal} {state.upper() if state == DOWN else state}" for portal, state in paths.items())
            yield f"lun {name}", f"{node}: {', '.join(states)}"


def queries(_: Topology, host: Host) -> dict[str, str]:
    """Return the query of a node that logs in."""
    return {"san": QUERY} if "san" in host.groups else {}


STATUS: Status[Part] = Status("san", queries, describe, problems, rows)
MOUNTS = mount_status(
    "san_mounts", lambda topology, node: [mount.directory for mount in luns.mounts_on(topology, node).values()]
)
