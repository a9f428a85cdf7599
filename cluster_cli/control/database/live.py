"""Run commands (through SSH) and SQL (through local sockets) on the nodes of a running database or share."""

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
TIMEOUT_SECONDS = 10.0
Rows = list[list[str]]
T = TypeVar("T")
ProgressReporter = Callable[[str, str], None]
RoleApplier = Callable[[Sequence[str], Mapping[str, Any]], None]


def ignore_progress(_node: str, _text: str) -> None:
    """Discard a progress message. This is the default for read-only commands."""


def refuse_to_apply(_nodes: Sequence[str], _variables: Mapping[str, Any]) -> None:
    """Fail instead of applying roles. This is the default for read-only commands."""
    raise AssertionError("this command is read-only and cannot apply roles")


class NodeAccess:
    """A base class that runs commands on the nodes of a workspace."""

    workspace: Workspace

    def host(self, node: str) -> Host:
        """Return the Ansible host of a node."""
        return self.workspace.inventory.host(node)

    def run(self, node: str, command: str, stdin: str = "", seconds: float = TIMEOUT_SECONDS) -> ssh.CommandResult:
        """Run a shell command as root. Pass secrets in `stdin`, never in the command."""
        return ssh.run(self.host(node), command, stdin=stdin, timeout=seconds, options=("ConnectTimeout=3",))

    def on_all(self, nodes: Sequence[str], work: Callable[[str], T]) -> dict[str, T]:
        """Call `work` for these nodes in parallel, and return the results by node.

        If calls fail, the first error is raised after all calls have finished.
        """
        with ThreadPoolExecutor(max(1, len(nodes))) as pool:
            futures = {node: pool.submit(partial(work, node)) for node in nodes}
        return {node: future.result() for node, future in futures.items()}


@dataclass(frozen=True)
class LiveShare(NodeAccess):
    """One site of a file share that has two sites. The attributes mean the same as in `LiveDatabase`."""

    name: str
    share: Share
    workspace: Workspace
    report: ProgressReporter = ignore_progress
    apply: RoleApplier = refuse_to_apply

    @property
    def nodes(self) -> tuple[str, ...]:
        """Return the share's nodes: those that store its files in a GlusterFS brick, and the arbiter."""
        return self.share.members


@dataclass(frozen=True)
class LiveDatabase(NodeAccess):
    """One running database of a cluster, with access to its nodes.

    Attributes:
        name: The name of the database in the topology.
        database: The database's settings in the topology.
        report: `report(node, text)` reports progress. `node` is "" for a message about the whole database.
        apply: `apply(nodes, variables)` applies the Ansible roles of the stage `database` to these nodes, with
            additional role variables. It raises ClusterError if that fails.
    """

    name: str
    database: Database
    workspace: Workspace
    report: ProgressReporter = ignore_progress
    apply: RoleApplier = refuse_to_apply

    @property
    def nodes(self) -> tuple[str, ...]:
        """Return the nodes that hold the database's data."""
        return self.database.nodes

    def address(self, node: str) -> str:
        """Return the address at which other nodes reach this node. The server's certificate has this address."""
        return str(self.host(node).vars["doorbell_address"])

    def query(self, node: str, sql: str, seconds: float = TIMEOUT_SECONDS) -> Rows:
        """Execute SQL statements on a node's server, and return all their rows as text. NULL becomes "NULL".

        Raises ClusterError with the server's message if a statement fails. If the node or its server does not
        respond, the error has exit code 4.
        """
        result = self.run(node, CLIENTS[self.database.engine], stdin=sql, seconds=seconds)
        if result.rc == 0:
            return [line.split("\t") for line in result.out.splitlines()]
        message = result.err.strip().split("\n")[-1] or f"exit code {result.rc}"
        code = (
            Exit.FAILED
            if result.reached and message.startswith("ERROR") and not message.startswith("ERROR 2002 ")
            else Exit.UNREACHABLE
        )
        raise ClusterError(
            f"the statement failed on {node}", where=f"database {self.name}", why=message, code=code
        )

    def balancers(self) -> tuple[Host, ...]:
        """Return the database's load balancer nodes. For a database with two sites, both sites are included."""
        topology = self.workspace.topology
        balancers = (topology.load_balancers[name] for name in balancers_of(topology, self.name))
        return tuple(self.host(node) for balancer in balancers for node in balancer.nodes)

    def send_to_balancers(self, *commands: str) -> dict[str, str]:
        """Send haproxy commands to all of the database's load balancers, and return the replies by node."""
        return send_to_haproxy(self.balancers(), *commands)


def send_to_haproxy(hosts: Iterable[Host], *commands: str) -> dict[str, str]:
    """Send commands to haproxy's admin socket on these nodes, and return the replies by node.

    The commands are described in haproxy's management guide, section 9.3.
    """
    command_line = "; ".join(commands)
    results = ssh.on_all(
        hosts, lambda host: ssh.run(host, f"echo {ssh.shell_quote(command_line)} | {ADMIN_SOCKET}", timeout=5)
    )
    return {node: result.out for node, result in results.items() if result.rc == 0}
