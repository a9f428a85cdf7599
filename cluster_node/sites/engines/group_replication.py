"""Control a member of a MySQL Group Replication group."""

from cluster_node.base.mysql import Server
from cluster_node.mysql.group import ONLINE, PRIMARY, RECOVERING, Member, in_working_group, own_state
from cluster_node.sites.engines.engine import Membership
from cluster_node.sites.engines.mysql import MySQL
from cluster_node.sites.state import NodeState

MEMBERS_QUERY = """SELECT member_id = @@server_uuid AS own, member_state AS state, member_role AS role,
    member_host AS host FROM performance_schema.replication_group_members"""
APPLIED_ALL_QUERY = """SELECT GTID_SUBSET(received_transaction_set, @@GLOBAL.gtid_executed)
    FROM performance_schema.replication_connection_status WHERE channel_name = 'group_replication_applier'"""
# This member action makes each new primary writable (MySQL's manual, "Configuring Member Actions").
MEMBER_ACTION = "'mysql_disable_super_read_only_if_primary', 'AFTER_PRIMARY_ELECTION'"
ACTION_ENABLED_QUERY = (
    f"SELECT enabled FROM mysql.replication_group_member_actions WHERE (name, event) = ({MEMBER_ACTION})"
)


class GroupReplication(MySQL):
    """In a MySQL group, only the primary can accept writes or replicate from the other site."""

    def is_writable(self, server: Server) -> bool:
        """See the base class.

        A joining member turns `read_only` off to copy the data, but cannot commit. So it counts as not writable.
        """
        if not super().is_writable(server):
            return False
        return not any(row["own"] and row["state"] == RECOVERING for row in server.rows(MEMBERS_QUERY))

    def membership(self, server: Server, *, busy: bool) -> Membership | None:
        """See the base class. A new primary gets `may_write` after it has applied the old primary's commits."""
        rows = server.rows(MEMBERS_QUERY)
        group = [Member(bool(row["own"]), row["state"], row["role"]) for row in rows]
        if own_state(group) != ONLINE or not in_working_group(group):
            return None
        pair, online = self.pair, {row["host"] for row in rows if row["state"] == ONLINE}
        members = tuple(node for node in pair.nodes_at(pair.site) if pair.addresses[node] in online)
        is_primary = Member(True, ONLINE, PRIMARY) in group
        return Membership(members, is_primary and (busy or bool(server.value(APPLIED_ALL_QUERY))))

    def prepare(self, server: Server, own: NodeState) -> None:
        """Disable the member action with which the group makes a new primary writable.

        This setting can be changed only on the primary, and only while super_read_only is off.
        """
        if own.may_write and server.value(ACTION_ENABLED_QUERY) and not server.value("SELECT @@super_read_only"):
            server.execute(f"SELECT group_replication_disable_member_action({MEMBER_ACTION})")

    def release(self, server: Server) -> None:
        if not server.value("SELECT @@read_only"):
            server.execute(f"SELECT group_replication_enable_member_action({MEMBER_ACTION})")
