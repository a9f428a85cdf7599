---
argument_specs:
  main:
    short_description: Run a MySQL database on several nodes with Group Replication
    options:
      group_replication_name:
        type: str
        description: Name of the group.
      group_replication_group:
        type: str
        description: UUID that the group uses in its GTIDs. It must be the same on all nodes.
      group_replication_node:
        type: str
        description: Name of this node.
      group_replication_address:
        type: str
        description: Address at which clients and the other members reach this node.
      group_replication_port:
        type: int
        description: Port for clients.
      group_replication_nodes:
        type: list
        elements: str
        description: Names of the data nodes. The list must have the same order on every node.
      group_replication_members:
        type: list
        elements: str
        description: Addresses of all members of the group, in the order of the nodes.
      group_replication_site:
        type: str
        description: Name of this site, if the database has two sites. If this is set, only the role `sites` makes the primary writable.
      group_replication_server_id:
        type: int
        description: Server ID, unique in the group.
      group_replication_account:
        type: dict
        description: Account that nodes use for replication.
        options:
          name:
            type: str
            required: true
            description: Name of the account.
          secret:
            type: str
            required: true
            description: Name of the secret with the password.
      group_replication_certificate:
        type: str
        description: Directory with the certificate and key for connections with clients and other nodes.
      group_replication_authority:
        type: str
        description: CA certificate that clients and nodes trust.
      group_replication_schemas:
        type: list
        elements: str
        description: Schemas to create. The role never drops a schema.
      group_replication_name_in_secrets:
        type: str
        description: NAME in the secrets database_NAME.ACCOUNT. An account that has such a secret and is not listed is locked.
      group_replication_accounts:
        type: list
        elements: dict
        description: Application accounts.
        options:
          name:
            type: str
            required: true
            description: Name of the account.
          secret:
            type: str
            required: true
            description: Name of the secret with the password.
          schemas:
            type: list
            elements: str
            required: true
            description: Schemas that the account can access.
          rights:
            type: str
            required: true
            choices: [read, write, owner]
            description: The account's privileges on its schemas.
      group_replication_watcher:
        type: str
        description: System account that is allowed to monitor the server through its socket. Empty for none.
      group_replication_settings:
        type: dict
        description: Additional server variables.
      group_replication_my_cnf:
        type: str
        description: Additional lines for the server's section of the configuration. group_replication_settings takes precedence.
      group_replication_time_zone:
        type: str
        description: Server time zone, such as Europe/Athens. Empty for the node's time zone.
      group_replication_memory_percent:
        type: int
        description: Percentage of the node's memory for the InnoDB buffer pool.
