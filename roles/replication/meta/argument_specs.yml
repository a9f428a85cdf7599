---
argument_specs:
  main:
    short_description: Run a MariaDB or MySQL database on a primary and its replicas
    options:
      replication_name:
        type: str
        description: Name of the database, unique across clusters.
      replication_engine:
        type: str
        choices: [mariadb, mysql]
        description: Software of the database server.
      replication_node:
        type: str
        description: Name of this node.
      replication_address:
        type: str
        description: Address of this node, for clients and for the other nodes.
      replication_port:
        type: int
        description: Port for clients and for the other nodes.
      replication_nodes:
        type: list
        elements: str
        description: Names of the nodes that hold data. The list must have the same order on every node.
      replication_addresses:
        type: dict
        description: Address of each node in replication_nodes, by node name.
      replication_followers:
        type: list
        elements: str
        description: >-
          Addresses of further replicas that do not acknowledge writes. These are standbys, and the nodes at the database's other
          site.
      replication_site:
        type: str
        description: >-
          Name of this site, if the database has two sites. If set, only the role `sites` makes the primary writable.
      replication_server_id:
        type: int
        description: Server ID, unique among the nodes of the database.
      replication_domain_id:
        type: int
        description: GTID domain of a MariaDB database, the same on all nodes.
      replication_certificate:
        type: str
        description: Directory with the certificate and key for connections with clients and other nodes.
      replication_authority:
        type: str
        description: CA certificate that clients and nodes trust.
      replication_secret:
        type: str
        description: Name of the secret with the password for replication.
      replication_delay:
        type: int
        description: Seconds by which this node delays applying received transactions. 0 for no delay.
      replication_schemas:
        type: list
        elements: str
        description: Schemas to create. The role never drops a schema.
      replication_name_in_secrets:
        type: str
        description: NAME in the secrets database_NAME.ACCOUNT. An account that has such a secret and is not listed is locked.
      replication_accounts:
        type: list
        elements: dict
        description: Accounts of applications.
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
      replication_watcher:
        type: str
        description: System account that is allowed to monitor the server over its socket. Empty for none.
      replication_settings:
        type: dict
        description: Additional server variables.
      replication_my_cnf:
        type: str
        description: Additional lines for the server's section of the configuration. replication_settings overrides them.
      replication_time_zone:
        type: str
        description: Server time zone, such as Europe/Athens. Empty for the node's time zone.
      replication_memory_percent:
        type: int
        description: Percentage of the node's memory for the InnoDB buffer pool.
