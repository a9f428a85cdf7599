"""Run commands (through SSH) and SQL (through local sockets) on the nodes of a running database."""

from collections.abc import Iterable
from dataclasses import dataclass

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.control.live import (
    TIMEOUT_SECONDS,
    Live,
    ProgressReporter,
    RoleApplier,
    ignore_progress,
    refuse_to_apply,
)
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.database.sql import CLIENT_COMMANDS
from cluster_cli.topology.databases import Database
from cluster_cli.topology.site_pairs import balancers_of

CLIENTS = {engine: f"{program} -BN --raw" for engine, program in CLIENT_COMMANDS.items()}
ADMIN_SOCKET = "socat -t 2 stdio /run/haproxy/admin.sock"
Rows = list[list[str]]


@dataclass(frozen=True)
class LiveDatabase(Live):
    """One running database. `database` has its settings in the topology."""

    kind = stage = "database"
    name: str
    database: Database
    workspace: Workspace
    report: ProgressReporter = ignore_progress
    apply: RoleApplier = refuse_to_apply

    @property
    def nodes(self) -> tuple[str, ...]:
        """Return the nodes that hold the database's data."""
        return self.database.nodes

    def is_on(self, node: str) -> bool:
        """Return whether the node holds the database's data, or a standby."""
        return node in (*self.nodes, *self.database.standby)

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


def databases(workspace: Workspace) -> list[LiveDatabase]:
    """Return all databases of a cluster."""
    return [LiveDatabase(name, database, workspace) for name, database in workspace.topology.databases.items()]


def send_to_haproxy(hosts: Iterable[Host], *commands: str) -> dict[str, str]:
    """Send commands to haproxy's admin socket on these nodes, and return the replies by node.

    The commands are described in haproxy's management guide, section 9.3.
    """
    command_line = "; ".join(commands)
    results = ssh.on_all(
        hosts, lambda host: ssh.run(host, f"echo {ssh.shell_quote(command_line)} | {ADMIN_SOCKET}", timeout=5)
    )
    return {node: result.out for node, result in results.items() if result.rc == 0}
