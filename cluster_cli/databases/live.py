"""Access to the nodes of a running database or share: commands over SSH, and SQL over local sockets."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from typing import Any, TypeVar

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.database.sql import CLIENT_COMMANDS
from cluster_cli.topology.databases import Database
from cluster_cli.topology.shares import Share
from cluster_cli.topology.site_pairs import balancers_of

CLIENTS = {engine: f"{program} -BN --raw" for engine, program in CLIENT_COMMANDS.items()}
ADMIN_SOCKET = "socat -t 2 stdio /run/haproxy/admin.sock"
SECONDS = 10.0
Rows = list[list[str]]
T = TypeVar("T")
Tell = Callable[[str, str], None]
Apply = Callable[[Sequence[str], Mapping[str, Any]], None]


def ignore_progress(_node: str, _text: str) -> None:
    """Ignore progress, for commands that only read."""


def refuse_to_apply(_nodes: Sequence[str], _variables: Mapping[str, Any]) -> None:
    """Refuse to apply roles, for commands that only read."""
    raise AssertionError("this command only reads, and cannot apply roles")


class NodeAccess:
    """Runs commands on the nodes of a workspace."""

    workspace: Workspace

    def host(self, node: str) -> Host:
        """Return the Ansible host of a node."""
        return self.workspace.inventory.host(node)

    def run(self, node: str, command: str, stdin: str = "", seconds: float = SECONDS) -> ssh.Answer:
        """Run a shell command as root. Secrets must go over stdin."""
        return ssh.run(self.host(node), command, stdin=stdin, timeout=seconds, options=("ConnectTimeout=3",))

    def on_all(self, nodes: Sequence[str], work: Callable[[str], T]) -> dict[str, T]:
        """Return the results of `work` for these nodes, in parallel. Raises the first error when all are done."""
        with ThreadPoolExecutor(max(1, len(nodes))) as pool:
            futures = {node: pool.submit(partial(work, node)) for node in nodes}
        return {node: future.result() for node, future in futures.items()}


@dataclass(frozen=True)
class LiveShare(NodeAccess):
    """One site of a share with two sites. The attributes are like those of `Live`."""

    name: str
    share: Share
    workspace: Workspace
    tell: Tell = ignore_progress
    apply: Apply = refuse_to_apply

    @property
    def nodes(self) -> tuple[str, ...]:
        """Return the nodes with a copy, and the arbiter."""
        return self.share.members


@dataclass(frozen=True)
class Live(NodeAccess):
    """One running database of a cluster, with access to its nodes.

    Attributes:
        name: The name of the database in the topology.
        database: The database's settings in the topology.
        tell: `tell(node, text)` reports progress. `node` is "" for a message about the whole database.
        apply: `apply(nodes, variables)` applies the stage `database` to these nodes, with additional role
            variables. It raises ClusterError if that fails.
    """

    name: str
    database: Database
    workspace: Workspace
    tell: Tell = ignore_progress
    apply: Apply = refuse_to_apply

    @property
    def nodes(self) -> tuple[str, ...]:
        """Return the nodes that hold the database's data."""
        return self.database.nodes

    def address(self, node: str) -> str:
        """Return the address at which the other nodes reach this node. It is also in the server's certificate."""
        return str(self.host(node).vars["doorbell_address"])

    def ask(self, node: str, sql: str, seconds: float = SECONDS) -> Rows:
        """Execute SQL statements on a node's server. Return the rows of all of them as text, NULL as "NULL".

        Raises ClusterError: exit 4 if the node or its server does not answer, otherwise with the server's message.
        """
        answer = self.run(node, CLIENTS[self.database.engine], stdin=sql, seconds=seconds)
        if answer.rc == 0:
            return [line.split("\t") for line in answer.out.splitlines()]
        message = answer.err.strip().split("\n")[-1] or f"exit code {answer.rc}"
        code = (
            Exit.FAILED
            if answer.reached and message.startswith("ERROR") and not message.startswith("ERROR 2002 ")
            else Exit.UNREACHABLE
        )
        raise ClusterError(
            f"the statement failed on {node}", where=f"database {self.name}", why=message, code=code
        )

    def balancers(self) -> tuple[Host, ...]:
        """Return the nodes of the load balancers of this database, at both of its sites."""
        topology = self.workspace.topology
        balancers = (topology.load_balancers[name] for name in balancers_of(topology, self.name))
        return tuple(self.host(node) for balancer in balancers for node in balancer.nodes)

    def ask_balancers(self, *commands: str) -> dict[str, str]:
        """Send commands to all load balancers (haproxy's management guide, section 9.3); return their answers."""
        return ask_haproxy(self.balancers(), *commands)


def ask_haproxy(hosts: Iterable[Host], *commands: str) -> dict[str, str]:
    """Send commands to haproxy's admin socket on these nodes, and return the answers by node.

    The commands are described in haproxy's management guide, section 9.3.
    """
    words = "; ".join(commands)
    answers = ssh.on_all(
        hosts, lambda host: ssh.run(host, f"echo {ssh.quoted(words)} | {ADMIN_SOCKET}", timeout=5)
    )
    return {node: answer.out for node, answer in answers.items() if answer.rc == 0}
