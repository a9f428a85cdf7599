"""A precheck lets a service inspect the nodes before a run changes them."""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cluster_cli.base.node_programs import sent_script
from cluster_cli.contract.holdings import Loss
from cluster_cli.topology.model import Topology

NodeOutputs = Mapping[str, Mapping[str, Any]]  # the output of `Precheck.program`, by node
ValidSecrets = Mapping[str, Collection[str]]  # the valid values of each secret; a secret has two during a rotation


@dataclass(frozen=True)
class Local:
    """What the control machine has besides the topology: the path of its file, and the names of the secrets."""

    path: Path
    secrets: Collection[str]


@dataclass(frozen=True)
class Precheck:
    """A program that runs on all nodes, and a function that decides from its output whether a run can begin.

    Attributes:
        program: A module of `cluster_node`. Its function `main` prints JSON.
        arguments: Returns the program's arguments for a node.
        check: Receives each node's output and the valid secrets. It raises ClusterError if the run would
            fail or lose data.
        losses: Receives each node's output. It returns the losses that only the running service shows, such as
            jobs that would end. The run continues if the user accepts them.
        notes: Receives each node's output. It returns what the user should know before the run.
        local_losses: Like `losses`, for those that also depend on local files or secrets.
    """

    program: str
    arguments: Callable[[Topology, str], Sequence[str]]
    check: Callable[[Topology, NodeOutputs, ValidSecrets], None] = lambda *_: None
    losses: Callable[[Topology, NodeOutputs], Iterable[Loss]] = lambda *_: ()
    notes: Callable[[Topology, NodeOutputs], Iterable[str]] = lambda *_: ()
    local_losses: Callable[[Topology, Local, NodeOutputs], Iterable[Loss]] = lambda *_: ()

    def request(self, topology: Topology, node: str) -> tuple[str, Sequence[str]]:
        """Return the program's source code, and its arguments for a node."""
        return sent_script(self.program, "main()"), self.arguments(topology, node)
