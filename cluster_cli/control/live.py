"""Run commands through SSH on the nodes of a running service."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any, ClassVar

from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace

TIMEOUT_SECONDS, QUESTION_SECONDS = 10.0, 6.0
ProgressReporter = Callable[[str, str], None]
RoleApplier = Callable[[Sequence[str], Mapping[str, Any]], None]


def ignore_progress(_node: str, _text: str) -> None:
    """Discard a progress message. This is the default for read-only commands."""


def refuse_to_apply(_nodes: Sequence[str], _variables: Mapping[str, Any]) -> None:
    """Fail instead of applying roles. This is the default for read-only commands."""
    raise AssertionError("this command is read-only and cannot apply roles")


class Live(ABC):
    """One running instance of a service, such as a database, with access to its nodes.

    A subclass is a frozen dataclass that has the fields `name`, `workspace`, `report` and `apply`.

    Attributes:
        kind: What messages call the instance, such as "database".
        stage: The service's stage of `cluster up`.
        name: The name of the instance in the topology.
        report: `report(node, text)` reports progress. `node` is "" for a message about the whole instance.
        apply: `apply(nodes, variables)` applies the Ansible roles of `stage` to these nodes, with additional role
            variables. It raises ClusterError if that fails.
    """

    kind: ClassVar[str]
    stage: ClassVar[str]
    name: str
    workspace: Workspace
    report: ProgressReporter
    apply: RoleApplier

    @property
    @abstractmethod
    def nodes(self) -> tuple[str, ...]:
        """Return the nodes that hold the data."""

    def is_on(self, node: str) -> bool:
        """Return whether a command that names only this node can mean this instance."""
        return node in self.nodes

    def host(self, node: str) -> Host:
        """Return the Ansible host of a node."""
        return self.workspace.inventory.host(node)

    def run(self, node: str, command: str, stdin: str = "", seconds: float = TIMEOUT_SECONDS) -> ssh.CommandResult:
        """Run a shell command as root. Pass secrets in `stdin`, never in the command."""
        return ssh.run(self.host(node), command, stdin=stdin, timeout=seconds, options=("ConnectTimeout=3",))

    def on_all[T](self, nodes: Sequence[str], work: Callable[[str], T]) -> dict[str, T]:
        """Call `work` for these nodes in parallel, and return the results by node.

        If calls fail, the first error is raised after all calls have finished.
        """
        with ThreadPoolExecutor(max(1, len(nodes))) as pool:
            futures = {node: pool.submit(partial(work, node)) for node in nodes}
        return {node: future.result() for node, future in futures.items()}


def collect_outcomes(
    live: Live, nodes: Sequence[str], command: str, seconds: float = QUESTION_SECONDS
) -> dict[str, Outcome]:
    """Run a shell command on these nodes in parallel, and return the results by node."""
    results = live.on_all(nodes, lambda node: live.run(node, command, seconds=seconds))
    return {node: Outcome(result.rc, result.out, result.err) for node, result in results.items()}
