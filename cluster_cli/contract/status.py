"""A service's part of `cluster status`."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple, cast

from cluster_cli.base.outcome import NOT_RUN, Outcome
from cluster_cli.contract.document import Document
from cluster_cli.contract.host import Host
from cluster_cli.topology.model import Topology


@dataclass(frozen=True)
class QueryResults:
    """The results of the status queries on all nodes. A query is a named shell command from `Status.queries`.

    Attributes:
        outcomes: The outcome of each command, by node and then by the name of the query.
        queried_at: When the queries were run.
    """

    topology: Topology
    hosts: tuple[Host, ...]
    outcomes: Mapping[str, Mapping[str, Outcome]]
    queried_at: datetime

    def for_query(self, query: str) -> dict[str, Outcome]:
        """Return the outcome of a query on each node; `NOT_RUN` for a node on which the query was not run."""
        return {node: row.get(query, NOT_RUN) for node, row in self.outcomes.items()}

    def hosts_with_role(self, role: str) -> tuple[Host, ...]:
        """Return the nodes that have a role."""
        return tuple(host for host in self.hosts if role in host.groups)


class StatusProblem(NamedTuple):
    """A sentence that describes a problem, and the command that solves the problem or shows its cause."""

    text: str
    command: str = "cluster verify"


def no_problems(_topology: Topology, _document: Document) -> tuple[()]:
    """Return no problems."""
    return ()


def no_rows(_part: object) -> tuple[()]:
    """Return no rows."""
    return ()


def no_split_brain(_part: object) -> bool:
    """Return False. This is the default for services that cannot have a split brain."""
    return False


@dataclass(frozen=True)
class Status[Part]:
    """A service's part of the status document, which `cluster status -o json` prints.

    `Part` is the type of that part, usually a dictionary of TypedDicts.

    Attributes:
        part: The key of this part in the document.
        queries: Returns the shell commands to run as root on a node, by name.
        describe: Builds this part of the document from the results of the queries.
        problems: Yields each problem that the document shows, as a StatusProblem or as a plain sentence.
        rows: Returns this part as (label, text) rows for the table of `cluster status`.
        shows_split_brain: Returns whether this part shows a split brain. If so, the nodes are queried again to
            confirm it. Nodes respond at different times, so a normal switchover can look like a split brain.
    """

    part: str
    queries: Callable[[Topology, Host], Mapping[str, str]]
    describe: Callable[[QueryResults], Part]
    problems: Callable[[Topology, Document], Iterable[StatusProblem | str]] = no_problems
    rows: Callable[[Part], Iterable[tuple[str, str]]] = no_rows
    shows_split_brain: Callable[[Part], bool] = no_split_brain

    def of(self, document: Document) -> Part:
        """Return this part of a status document."""
        return cast("Mapping[str, Part]", document)[self.part]
