"""Control a node of a Galera group (see MariaDB's documentation, "Using MariaDB GTIDs with Galera")."""

from cluster_node.base.errors import RefusedError
from cluster_node.base.mysql import Server
from cluster_node.mariadb import gtid
from cluster_node.sites.engines.engine import Membership
from cluster_node.sites.engines.mariadb import MariaDB
from cluster_node.sites.group_id import save_server_id
from cluster_node.sites.state import NodeState

STATUS_QUERY = """SHOW GLOBAL STATUS WHERE Variable_name IN ('wsrep_cluster_status', 'wsrep_local_state',
    'wsrep_ready', 'wsrep_cluster_state_uuid', 'wsrep_incoming_addresses')"""
STATES_WITH_DATA = ("2", "3", "4")  # wsrep_local_state: Donor, Joined, Synced


class Galera(MariaDB):
    """In a Galera group, any member can accept writes or replicate from the other site."""

    def membership(self, server: Server, *, busy: bool) -> Membership | None:  # noqa: ARG002
        status = {row["Variable_name"]: row["Value"] for row in server.rows(STATUS_QUERY)}
        in_majority = (status.get("wsrep_cluster_status"), status.get("wsrep_ready")) == ("Primary", "ON")
        if not in_majority or status["wsrep_local_state"] not in STATES_WITH_DATA:
            return None
        pair = self.pair
        addresses = {endpoint.rpartition(":")[0] for endpoint in status["wsrep_incoming_addresses"].split(",")}
        members = tuple(node for node in pair.nodes_at(pair.site) if pair.addresses[node] in addresses)
        return Membership(members, may_write=True, group=status["wsrep_cluster_state_uuid"])

    def catch_up(self, server: Server) -> None:
        server.execute("SET STATEMENT wsrep_sync_wait = 1 FOR SELECT 1")

    def prepare(self, server: Server, own: NodeState) -> None:
        """Make the server's next start use the server id in the data's GTIDs. Also set the GTID domain again.

        After a crash of all nodes, Galera uses domain 0 although it reports the configured domain. So the domain
        is set even if it looks correct.
        """
        if own.position:
            save_server_id(own.position)
        if not own.writable:
            server.execute("SET GLOBAL wsrep_gtid_domain_id = %s", self.pair.domain)

    def set_server_id(self, server: Server, number: int) -> None:
        """Change the server id. This does not change the server id that the group uses in its GTIDs.

        The group must not accept writes during the change. Galera allows the change only while wsrep_gtid_mode is
        off. One statement turns that mode off, changes the id and turns the mode on again, so that the change
        cannot stop half-way.
        """
        server.execute(
            "BEGIN NOT ATOMIC SET GLOBAL wsrep_gtid_mode = OFF; SET GLOBAL server_id = %s;"
            " SET GLOBAL wsrep_gtid_mode = ON; END",
            number,
        )

    def write_history(self, server: Server, own: NodeState, after: str | None) -> None:
        """See the base class. Raises RefusedError if the write gets a wrong GTID.

        Galera's GTID counter does not include transactions from the other site, so this method sets the counter.
        Otherwise this site would reuse sequence numbers, and the other site would silently skip those writes.
        """
        domain = self.pair.domain
        last_sequence = gtid.last_sequences(after or "").get(domain, 0)
        if after is not None:
            server.execute("SET SESSION wsrep_gtid_seq_no = %s", last_sequence + 1)
        super().write_history(server, own, after)
        new_position = server.value("SELECT @@gtid_binlog_pos")
        if gtid.last_sequences(new_position).get(domain, 0) <= last_sequence:
            raise RefusedError(
                f"this site's first write got the position {new_position}, which is not after {after}"
            )
