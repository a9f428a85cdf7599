"""Implement the parts of the Engine that all MySQL modes share."""

from cluster_node.base.mysql import Server
from cluster_node.base.replica_status import ReplicaStatus
from cluster_node.base.site_primary import CHANNEL
from cluster_node.mysql.replica import replica_status, without_spaces
from cluster_node.sites.engines.engine import READ_ONLY_SECONDS, Engine
from cluster_node.sites.state import NodeState

FOR_CHANNEL = f"FOR CHANNEL '{CHANNEL}'"


class MySQL(Engine):
    """See the base class."""

    fence = "/etc/mysql/conf.d/99-fenced.cnf"
    kill = "KILL"

    def position(self, server: Server) -> str:
        return without_spaces(server.value("SELECT @@GLOBAL.gtid_executed"))

    def set_read_only(self, server: Server) -> None:
        server.execute(f"SET SESSION lock_wait_timeout = {READ_ONLY_SECONDS}")
        server.execute("SET GLOBAL super_read_only = ON")

    def write_history(self, server: Server, own: NodeState, after: str | None) -> None:
        server.execute("SET GLOBAL super_read_only = OFF")  # applications still cannot write
        super().write_history(server, own, after)

    def channel_status(self, server: Server) -> ReplicaStatus | None:
        return replica_status(server, CHANNEL)

    def start_receiving(self, server: Server, source: str, after: str) -> None:  # noqa: ARG002
        """See the base class. `after` is not needed, because MySQL derives the position from its own GTIDs."""
        self.set_read_only(server)
        server.execute(
            "CHANGE REPLICATION SOURCE TO SOURCE_HOST = %s, SOURCE_PORT = %s, SOURCE_USER = %s,"
            " SOURCE_PASSWORD = %s, SOURCE_SSL_CA = %s, SOURCE_SSL = 1, SOURCE_SSL_VERIFY_SERVER_CERT = 1,"
            f" SOURCE_AUTO_POSITION = 1, SOURCE_CONNECT_RETRY = 1, SOURCE_HEARTBEAT_PERIOD = 1 {FOR_CHANNEL}",
            *self.login(source),
        )  # fmt: skip
        server.execute(f"START REPLICA {FOR_CHANNEL}")

    def stop_receiving(self, server: Server) -> None:
        server.execute(f"STOP REPLICA IO_THREAD {FOR_CHANNEL}")

    def remove_source(self, server: Server) -> None:
        server.execute(f"STOP REPLICA {FOR_CHANNEL}")
        server.execute(f"RESET REPLICA ALL {FOR_CHANNEL}")
