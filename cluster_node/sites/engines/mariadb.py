"""Implement the parts of the Engine that all MariaDB modes share."""

import secrets
from ipaddress import IPv4Network

from cluster_node.base.mysql import Server
from cluster_node.base.replica_status import ReplicaStatus
from cluster_node.base.site_primary import CHANNEL
from cluster_node.mariadb import gtid
from cluster_node.mariadb.replica import replica_status
from cluster_node.sites.engines.engine import READ_ONLY_SECONDS, Engine

# A node's server id is its IPv4 address. No node has an address in this range, so these ids are free.
UNUSED_IDS = IPv4Network("240.0.0.0/4")


class MariaDB(Engine):
    """See the base class."""

    fence = "/etc/mysql/mariadb.conf.d/99-fenced.cnf"
    kill = "KILL HARD"

    def position(self, server: Server) -> str:
        """See the base class.

        The binary log of freshly copied data can lack the position, so gtid_slave_pos is read too.
        """
        row = server.rows("SELECT @@gtid_slave_pos, @@gtid_binlog_pos")[0]
        return gtid.in_domain(gtid.merge(*row.values()), self.pair.domain)

    def set_server_id(self, server: Server, number: int) -> None:
        """Change the server id until the server's next start."""
        server.execute("SET GLOBAL server_id = %s", number)

    def set_read_only(self, server: Server) -> None:
        server.execute(f"SET STATEMENT lock_wait_timeout = {READ_ONLY_SECONDS} FOR SET GLOBAL read_only = ON")

    def channel_status(self, server: Server) -> ReplicaStatus | None:
        return replica_status(server, CHANNEL)

    def start_receiving(self, server: Server, source: str, after: str) -> None:
        """See the base class. The source's local transactions are skipped, because they use other GTID domains.

        The server first gets a random server id, so that it skips none of the other site's changes. MariaDB
        silently skips changes that carry the replica's server id, and with Galera both sites use the same id.
        """
        if gtid.in_domain(server.value("SELECT @@gtid_slave_pos"), self.pair.domain) != after:
            server.execute("SET GLOBAL gtid_slave_pos = %s", after)
        server.execute(
            f"CHANGE MASTER '{CHANNEL}' TO master_host = %s, master_port = %s, master_user = %s,"
            " master_password = %s, master_ssl_ca = %s, master_ssl = 1, master_ssl_verify_server_cert = 1,"
            " master_use_gtid = slave_pos, master_connect_retry = 1, master_heartbeat_period = 1,"
            " do_domain_ids = (%s)",
            *self.login(source), self.pair.domain,
        )  # fmt: skip
        self.set_server_id(server, int(UNUSED_IDS[secrets.randbelow(UNUSED_IDS.num_addresses)]))
        server.execute(f"START SLAVE '{CHANNEL}'")

    def stop_receiving(self, server: Server) -> None:
        server.execute(f"STOP SLAVE '{CHANNEL}' IO_THREAD")

    def remove_source(self, server: Server) -> None:
        server.execute(f"STOP SLAVE '{CHANNEL}'")
        server.execute(f"RESET SLAVE '{CHANNEL}' ALL")
