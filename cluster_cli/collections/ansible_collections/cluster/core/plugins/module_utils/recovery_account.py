"""The account with which the nodes of a MySQL group fetch missing transactions from each other."""

from collections.abc import Iterator

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.cluster.core.plugins.module_utils.mysql_passwords import password_statements
from ansible_collections.cluster.core.plugins.module_utils.mysql_server import Server, quote_string

CHANNEL = "group_replication_recovery"
GRANTS = (
    "GRANT REPLICATION SLAVE, CONNECTION_ADMIN, BACKUP_ADMIN, GROUP_REPLICATION_STREAM ON *.* TO {}",
    "GRANT SELECT ON performance_schema.replication_group_members TO {}",
)


class RecoveryAccount:
    """The account on this node. In check mode, nothing is changed."""

    def __init__(self, module: AnsibleModule, server: Server) -> None:
        self.server, self.check_mode = server, module.check_mode
        self.name, self.passwords = module.params["account"], module.params["passwords"]

    def ensure(self, is_member: bool) -> bool:
        """Create the account and configure this node to use it. Return whether anything had to change.

        `is_member` indicates whether the node is in the group.
        """
        created = self.create(is_member)
        configured = self.configure_recovery()
        return created or configured

    def create(self, is_member: bool) -> bool:
        """Create or update the account. Return whether that was necessary.

        A member of a group receives the account from the primary. Outside a group, each node creates the account
        without binary logging, so that no transaction is added to the node's GTID set.
        """
        is_writable = self.server.query("SELECT @@GLOBAL.super_read_only")[0][0] == "0"
        statements = list(self.statements()) if is_writable or not is_member else []
        if statements and not self.check_mode:
            before = [] if is_member else ["SET GLOBAL super_read_only = OFF", "SET SQL_LOG_BIN = 0"]
            after = [] if is_member else ["SET GLOBAL super_read_only = ON"]
            self.server.query(";\n".join([*before, *statements, *after]) + ";\n")
        return bool(statements)

    def statements(self) -> Iterator[str]:
        """Yield the statements that create the account, or change its passwords and privileges."""
        account, stored = f"`{self.name}`@`%`", self.server.passwords(self.name)
        yield from password_statements(account, stored, self.passwords)
        rows = self.server.query(f"SHOW GRANTS FOR {account}") if stored else []
        granted = " ".join(row[0] for row in rows)
        if "GROUP_REPLICATION_STREAM" not in granted or "replication_group_members" not in granted:
            yield from (grant.format(account) for grant in GRANTS)

    def configure_recovery(self) -> bool:
        """Configure this node to use the account for recovery. Return whether that was necessary."""
        password = self.passwords[0]
        current = self.server.query(
            f"SELECT User_name, HEX(User_password) FROM mysql.slave_master_info WHERE Channel_name = '{CHANNEL}'"
        )
        if current == [[self.name, password.encode().hex().upper()]]:
            return False
        if not self.check_mode:
            source = f"SOURCE_USER = {quote_string(self.name)}, SOURCE_PASSWORD = {quote_string(password)}"
            self.server.query(f"CHANGE REPLICATION SOURCE TO {source} FOR CHANNEL '{CHANNEL}'")
        return True
