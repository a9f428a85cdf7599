"""A service's part of `cluster status`."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any, NamedTuple

from cluster_cli.base.outcome import NOT_RUN, Outcome
from cluster_cli.contract.host import Host
from cluster_cli.topology.model import Topology


@dataclass(frozen=True)
class Answers:
    """The results of the "questions" on all nodes. A question is a named shell command from `Status.questions`.

    Attributes:
        outcomes: The outcome of each command, by node and then by the name of the question.
        at: When the questions were asked.
    """

    topology: Topology
    hosts: tuple[Host, ...]
    outcomes: Mapping[str, Mapping[str, Outcome]]
    at: datetime

    def to(self, question: str) -> dict[str, Outcome]:
        """Return the outcome of a question on each node; `NOT_RUN` for a node that was not asked."""
        return {node: row.get(question, NOT_RUN) for node, row in self.outcomes.items()}

    def group(self, role: str) -> tuple[Host, ...]:
        """Return the nodes that have a role."""
        return tuple(host for host in self.hosts if role in host.groups)


class StatusProblem(NamedTuple):
    """A problem as a sentence, and the command that solves it or shows its cause."""

    text: str
    command: str = "cluster verify"


def no_problems(_topology: Topology, _document: Mapping[str, Any]) -> tuple[()]:
    """Return no problems."""
    return ()


def no_rows(_part: Any) -> tuple[()]:
    """Return no rows."""
    return ()


def no_split(_part: Any) -> bool:
    """Report no split brain."""
    return False


@dataclass(frozen=True)
class Status:
    """A service's part of the status document, which `cluster status -o json` prints.

    Attributes:
        part: The key of this part in the document.
        questions: Returns the shell commands to run as root on a node, each under a name.
        describe: Builds this part of the document from the nodes' answers.
        problems: Yields each problem that the document shows, as a StatusProblem or as a plain sentence.
        rows: Returns this part as (label, text) rows for the table of `cluster status`.
        shows_split: Returns whether this part shows a split brain. If so, the nodes are asked again. They answer
            at different moments, so a normal hand-over can look like a split brain.
    """

    part: str
    questions: Callable[[Topology, Host], Mapping[str, str]]
    describe: Callable[[Answers], Any]
    problems: Callable[[Topology, Mapping[str, Any]], Iterable[StatusProblem | str]] = no_problems
    rows: Callable[[Any], Iterable[tuple[str, str]]] = no_rows
    shows_split: Callable[[Any], bool] = no_split


def reachable(document: Mapping[str, Any]) -> dict[str, bool]:
    """Return for each node whether it is reachable, according to the status document."""
    return {name: row["reachable"] for name, row in document["nodes"].items()}
