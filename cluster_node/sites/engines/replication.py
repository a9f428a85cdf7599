"""Control a primary or a replica of a database in the mode `replication`."""

import os
from abc import abstractmethod
from ipaddress import IPv4Address
from typing import ClassVar

from cluster_node.base.mysql import Server
from cluster_node.base.replica_status import ReplicaStatus
from cluster_node.base.site_primary import has_resigned, prevent_resignation
from cluster_node.mariadb import replica as mariadb_replica
from cluster_node.mysql import replica as mysql_replica
from cluster_node.sites.engines.engine import Engine, Membership
from cluster_node.sites.engines.mariadb import MariaDB
from cluster_node.sites.engines.mysql import MySQL
from cluster_node.sites.state import NodeState


class Replication(Engine):
    """In this mode, only the primary can accept writes or replicate from the other site.

    `cluster` makes a server the primary by enabling semi-synchronous replication on it. After a restart, the
    server is no longer the primary.
    """

    primary_prefix: ClassVar[str]  # prefix of the variable names for a semi-synchronous primary
    replica_prefix: ClassVar[str]

    @abstractmethod
    def local_source(self, server: Server) -> ReplicaStatus | None:
        """Return the status of the replication from this site's primary, or None if this node has no source."""

    def membership(self, server: Server, *, busy: bool) -> Membership | None:
        """See the base class. The members are the primary and this node. A delayed replica is not a member."""
        node = self.pair.node
        if source := self.local_source(server):
            is_healthy = source.io == source.sql == "Yes" and not source.delay
            return Membership((self.pair.node_at(source.host), node), may_write=False) if is_healthy else None
        if not server.value(f"SELECT @@{self.primary_prefix}_enabled"):
            return None
        # If a primary has no connected replica, a failover might have replaced it, so it must not begin to write.
        clients = server.rows("SHOW GLOBAL STATUS LIKE %s", f"{self.primary_prefix}_clients")[0]["Value"]
        is_handing_over = has_resigned() and not os.path.exists(self.fence)
        return Membership((node,), not is_handing_over and (busy or clients != "0"))

    def write_history(self, server: Server, own: NodeState, after: str | None) -> None:
        with prevent_resignation() as allowed:
            if allowed:
                super().write_history(server, own, after)

    def open_for_writes(self, server: Server) -> None:
        with prevent_resignation() as allowed:
            if allowed:
                super().open_for_writes(server)

    def release(self, server: Server) -> None:
        """Unless this node still replicates from the other site, let it acknowledge writes again.

        This restores the configured value, which `start_receiving` overrides.
        """
        if not self.receiver(server):
            server.execute(f"SET GLOBAL {self.replica_prefix}_enabled = ON")

    def start_receiving(self, server: Server, source: str, after: str) -> None:
        """See the base class.

        This node must not acknowledge the other site's writes. Otherwise a failover at the other site could lose a
        write that only this node has received, because the failover compares only that site's replicas.
        """
        with prevent_resignation() as allowed:
            if allowed:
                server.execute(f"SET GLOBAL {self.replica_prefix}_enabled = OFF")
                super().start_receiving(server, source, after)  # type: ignore[safe-super]


class MariaDBReplication(Replication, MariaDB):
    """See the base classes."""

    primary_prefix, replica_prefix = "rpl_semi_sync_master", "rpl_semi_sync_slave"

    def local_source(self, server: Server) -> ReplicaStatus | None:
        return mariadb_replica.replica_status(server)

    def prepare(self, server: Server, own: NodeState) -> None:
        """Restore the server id when replication from the other site has ended (see `MariaDB.start_receiving`)."""
        if not own.receiver and not own.writable:
            self.set_server_id(server, int(IPv4Address(self.pair.addresses[own.node])))


class MySQLReplication(Replication, MySQL):
    """See the base classes."""

    primary_prefix, replica_prefix = "rpl_semi_sync_source", "rpl_semi_sync_replica"

    def local_source(self, server: Server) -> ReplicaStatus | None:
        return mysql_replica.replica_status(server)
