---
argument_specs:
  main:
    short_description: Run a MariaDB database on several nodes with Galera
    options:
      galera_name:
        type: str
        description: Name of the Galera group, which consists of all nodes of this database.
      galera_node:
        type: str
        description: Name of this node.
      galera_address:
        type: str
        description: Address of this node, for clients and for the group.
      galera_port:
        type: int
        description: Port for clients.
      galera_nodes:
        type: list
        elements: str
        description: Names of the data nodes. The list must have the same order on every node.
      galera_members:
        type: list
        elements: str
        description: Addresses of all members of the group, with arbiters last.
      galera_server_id:
        type: int
        description: Server ID. It must be unique in the group.
      galera_domain_id:
        type: int
        description: GTID domain of the group. It must be the same on all nodes.
      galera_certificate:
        type: str
        description: Directory with the certificate and key for connections with clients and other nodes.
      galera_authority:
        type: str
        description: CA certificate that clients and nodes trust.
      galera_schemas:
        type: list
        elements: str
        description: Schemas to create. The role never drops a schema.
      galera_name_in_secrets:
        type: str
        description: NAME in the secrets database_NAME.ACCOUNT. An account that has such a secret and is not listed is locked.
      galera_accounts:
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
            description: Name of the secret that holds the password.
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
      galera_follower_secret:
        type: str
        description: >-
          Name of the secret that holds the replication password. Standby replicas log in with this password, and so does the other
          site of a database with two sites. Empty if the database has neither standby replicas nor a second site.
      galera_site:
        type: str
        description: Name of this site, if the database spans two sites. If it is set, a new server starts read-only (see role C(sites)).
      galera_lost:
        type: list
        elements: str
        description: Nodes that are permanently lost. Only `cluster recover --without` sets this variable, and only for that run.
      galera_watcher:
        type: str
        description: System account that may monitor the server through its Unix socket. Empty if there is no such account.
      galera_settings:
        type: dict
        description: Additional server variables.
      galera_my_cnf:
        type: str
        description: Additional lines for the server's section of the configuration. galera_settings takes precedence over them.
      galera_time_zone:
        type: str
        description: Server time zone, such as Europe/Athens. Empty for the node's time zone.
      galera_memory_percent:
        type: int
        description: Percentage of the node's memory for the InnoDB buffer pool.
