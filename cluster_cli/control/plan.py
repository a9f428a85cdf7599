"""Define the plan for a command that changes a service, and the errors for refused commands."""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.control.live import Live


@dataclass(frozen=True)
class Preparation:
    """A step that must run before the nodes' data can be compared, such as starting a stopped server.

    Attributes:
        description: A description of the step for the user.
        run: The function that carries the step out. It gets the command's `Live`.
    """

    description: str
    run: Callable[[Any], None]


@dataclass(frozen=True)
class Plan:
    """The actions that a command will take.

    Attributes:
        node: The node that the command acts on.
        will: A description of what will be done.
        evidence: One line about the state of each node.
        stake: A warning about what may be lost or interrupted. If it is empty, no confirmation is needed.
        details: Further input for `carry_out`.
        next_command: The command that the user should run next.
        preparation: A step that must run first, or None. After this step, the plan must be made again.
    """

    node: str
    will: str
    evidence: tuple[str, ...] = ()
    stake: str = ""
    details: dict[str, Any] = field(default_factory=dict)
    next_command: str = "status"
    preparation: Preparation | None = None


def refusal_error(message: str, reason: str, hint: str, evidence: tuple[str, ...] = ()) -> ClusterError:
    """Return the error for a refused command, which changed nothing.

    `evidence` has one line about the state of each node. These lines are appended to `reason`.
    """
    lines = "".join(f"\n         {line}" for line in evidence)
    return ClusterError(message, why=reason + lines, hint=hint)


def refuse_unknown_nodes(live: Live, *nodes: str) -> None:
    """Raise ClusterError (exit 2) if one of these nodes does not belong to `live`."""
    if unknown := [node for node in nodes if node not in live.nodes]:
        raise ClusterError(
            f"{', '.join(unknown)} is not a node of {live.kind} {live.name}",
            why=f"its nodes are {', '.join(live.nodes)}",
            hint="choose one of them",
            code=Exit.USAGE,
        )
