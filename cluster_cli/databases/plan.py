"""The plan of a command that changes a database, and the errors that refuse one."""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.databases.live import Live


@dataclass(frozen=True)
class Preparation:
    """A step that must run before the nodes can be compared.

    Attributes:
        will: A description of the step for the user.
        run: The function that carries the step out.
    """

    will: str
    run: Callable[[Live], None]


@dataclass(frozen=True)
class Plan:
    """What a command will do.

    Attributes:
        node: The node that the command is about.
        will: A description of what will be done.
        evidence: One line about the state of each node.
        stake: A warning about what may be lost or interrupted. If it is empty, no confirmation is needed.
        details: Further input for `carry_out`.
        then: The command that the user should run next.
        first: A preparation step, or None. If there is one, the plan must be made again after it.
    """

    node: str
    will: str
    evidence: tuple[str, ...] = ()
    stake: str = ""
    details: dict[str, Any] = field(default_factory=dict)
    then: str = "status"
    first: Preparation | None = None


def refused(what: str, why: str, hint: str, evidence: tuple[str, ...] = ()) -> ClusterError:
    """Return the error for a refused command, which changed nothing.

    `evidence` has one line about the state of each node. These lines are appended to `why`.
    """
    lines = "".join(f"\n         {line}" for line in evidence)
    return ClusterError(what, why=why + lines, hint=hint)


def refuse_unknown(live: Live, *nodes: str) -> None:
    """Raise ClusterError (exit 2) if one of these is not a node of the database."""
    if unknown := [node for node in nodes if node not in live.nodes]:
        raise ClusterError(
            f"{', '.join(unknown)} is not a node of database {live.name}",
            why=f"its nodes are {', '.join(live.nodes)}",
            hint="choose one of them",
            code=Exit.USAGE,
        )
