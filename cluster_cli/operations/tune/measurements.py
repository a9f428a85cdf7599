"""Collect everything that tuning knows about a period: metrics, access logs, and the databases' own answers."""

import json
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from cluster_cli.base.node_programs import sent_script
from cluster_cli.nodes.collect import Program, collect_all
from cluster_cli.nodes.monitoring import failure_reason
from cluster_cli.operations.tune.metrics import Figures, read_figures
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.database.sql import CLIENT_COMMANDS
from cluster_cli.services.web.service import log_files
from cluster_cli.topology.by_node import database_of
from cluster_cli.topology.model import Topology

WEB, DATABASE = "access log", "database"


@dataclass(frozen=True)
class Traffic:
    """The requests to a web server. `seconds` and `squares` sum up the times of those that were served."""

    period: float = 1
    served: int = 0
    failed: int = 0
    seconds: float = 0
    squares: float = 0
    concurrent: float = 0
    routes: Mapping[str, list[float]] = field(default_factory=dict)


@dataclass(frozen=True)
class Measurements:
    """What was measured in the last `seconds`.

    Attributes:
        traffic: The requests by node and port.
        servers: The answer of each database server (see `cluster_node.sent.database_load`).
        missing: A sentence for each source that did not answer.
    """

    topology: Topology
    seconds: int
    figures: Figures
    traffic: Mapping[tuple[str, int], Traffic] = field(default_factory=dict)
    servers: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    missing: tuple[str, ...] = ()

    def of(self, name: str, *key: str) -> float:
        """Return a figure, or 0 if it is unknown."""
        return self.figures.get(name, {}).get(key, 0.0)

    def total(self, name: str, nodes: Iterable[str], *key: str) -> float:
        """Return the sum of a figure over some nodes."""
        return sum(self.of(name, node, *key) for node in nodes)

    def spare_memory(self, nodes: Iterable[str]) -> float:
        """Return the bytes that a change may take on each of these nodes: half of what was always free."""
        return min(self.of("free_memory", node) for node in nodes) / 2

    def requests_to(self, name: str) -> dict[str, Traffic]:
        """Return the requests to each server of an entry under `web` that gets traffic."""
        web, nodes = self.topology.web[name], self.topology.nodes
        serving = (node for node in web.nodes if nodes[node].weight and not nodes[node].drained)
        return {node: self.traffic.get((node, web.port), Traffic()) for node in serving}


def programs(topology: Topology, node: str, seconds: int) -> Iterator[tuple[str, Program]]:
    """Yield the programs that measure a node."""

    def program(module: str, *arguments: str) -> Program:
        return Program(sent_script(f"sent.{module}"), arguments)

    for _, pattern in log_files(topology, node):
        yield WEB, program("access_times", pattern.replace("*", "access"), str(seconds))
    if database := database_of(topology, node):
        yield DATABASE, program("database_load", *CLIENT_COMMANDS[database[1].engine].split())


def measure(workspace: Workspace, seconds: int) -> Measurements:
    """Measure the last `seconds`. Raises ClusterError if no monitoring node answers."""
    topology, figures = workspace.topology, read_figures(workspace, seconds)
    work = [(host, dict(programs(topology, host.name, seconds))) for host in workspace.inventory.hosts]
    traffic: dict[tuple[str, int], Traffic] = {}
    servers, missing = {}, []
    for node, outcomes in collect_all(work).items():
        for name, outcome in outcomes.items():
            if outcome.rc:
                missing.append(f"{node}: its {name} cannot be read: {failure_reason(outcome)}")
            elif name == DATABASE:
                servers[node] = json.loads(outcome.stdout)
            else:
                traffic |= {(node, int(port)): Traffic(**row) for port, row in json.loads(outcome.stdout).items()}
    return Measurements(topology, seconds, figures, traffic, servers, tuple(missing))
