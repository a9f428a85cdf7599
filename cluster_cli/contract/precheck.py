"""Checks that a service makes on the nodes before a run changes them."""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.node_programs import source
from cluster_cli.topology.model import Topology

Answers = Mapping[str, Mapping[str, Any]]  # the output of the program, by node
Accepted = Mapping[str, Collection[str]]  # the valid values of each secret; there are two during a rotation


@dataclass(frozen=True)
class Precheck:
    """A program that runs on all nodes, and a function that decides from its output whether the run can begin.

    Attributes:
        program: A module of `cluster_node` that imports no other module of that package. Its function `main`
            prints JSON.
        arguments: Returns the program's arguments for a node.
        check: Receives the output of all nodes and the valid secrets, and raises ClusterError if the run would
            fail or lose data.
    """

    program: str
    arguments: Callable[[Topology, str], Sequence[str]]
    check: Callable[[Topology, Answers, Accepted], None]

    def request(self, topology: Topology, node: str) -> tuple[str, Sequence[str]]:
        """Return the source of the program for a node, and its arguments."""
        text = source(f"cluster_node.{self.program}").read_text(encoding="utf-8")
        return f"{text}\n\nmain()\n", self.arguments(topology, node)
