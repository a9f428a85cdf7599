"""Sample each node during a drill: its virtual IPs, the backend servers it uses, and whether it accepts writes."""

import json
from collections.abc import Iterator, Mapping
from itertools import pairwise
from typing import Any, NamedTuple

from cluster_cli.base.haproxy import HEALTHY_STATES
from cluster_cli.base.node_programs import sent_script
from cluster_cli.contract.host import Host
from cluster_cli.nodes.feeds import Feeds, ssh_command
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.by_node import database_of
from cluster_cli.topology.databases import DOORBELL_PORT

PROGRAM = sent_script("drill.state", "main()")
WRITABLE = "accepts writes"


class Sample(NamedTuple):
    """The state of a node at a Unix time."""

    at: float
    state: Mapping[str, Any]


class NodeSampler(Feeds):
    """Collects samples of the nodes while the `with` block runs."""

    def __init__(self, workspace: Workspace) -> None:
        requests = ((host, sampling_request(workspace, host)) for host in workspace.inventory.hosts)
        super().__init__(
            {
                host.name: ssh_command(host, ["python3", "-I", "-c", PROGRAM, json.dumps(arguments)])
                for host, arguments in requests
                if has_state(arguments)
            }
        )

    @property
    def samples(self) -> dict[str, list[Sample]]:
        """The samples of each node, in order."""
        return {node: [Sample(*report) for report in self.reports(node)] for node in self.commands}


def sampling_request(workspace: Workspace, host: Host) -> dict[str, Any]:
    """Return the arguments for the sampling program on a node."""
    topology = workspace.topology
    balancers = [balancer for balancer in topology.load_balancers.values() if host.name in balancer.nodes]
    address = host.vars.get("doorbell_address") if database_of(topology, host.name) else None
    return {
        "addresses": [str(vip.address) for balancer in balancers for vip in balancer.virtual_ips],
        "backends": [name for balancer in balancers if balancer.engine == "haproxy" for name in balancer.backends],
        "healthy": HEALTHY_STATES,
        "write_check": f"http://{address}:{DOORBELL_PORT}/write" if address else "",
    }


def has_state(arguments: Mapping[str, Any]) -> bool:
    """Return whether there is anything to sample on a node, given the result of `sampling_request`."""
    return bool(arguments["addresses"] or arguments["backends"] or arguments["write_check"])


def find_state_changes(samples: Mapping[str, list[Sample]], since: float) -> Iterator[tuple[float, str, str]]:
    """Yield each state change of a node after the Unix time `since`, as (time, node, description), in order."""
    events = (
        (after.at, node, text)
        for node, rows in samples.items()
        for before, after in pairwise(rows)
        if after.at > since
        for text in describe_changes(before.state, after.state)
    )
    yield from sorted(events)


def describe_changes(before: Mapping[str, Any], after: Mapping[str, Any]) -> Iterator[str]:
    """Yield a description of each change between two samples of a node."""
    for key, gained, lost in (
        ("holds", "takes the virtual IP {}", "gives up the virtual IP {}"),
        ("servers", "uses {} again", "stops using {}"),
    ):
        old, new = set(before.get(key, ())), set(after.get(key, ()))
        yield from (gained.format(item) for item in sorted(new - old))
        yield from (lost.format(item) for item in sorted(old - new))
    if before.get("writable") != after.get("writable"):
        yield WRITABLE if after.get("writable") else "accepts no writes"
