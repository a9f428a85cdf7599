---
# Name of the database, unique across clusters.
replication_name: "{{ replication_nodes | join('-') }}"
# Software of the database server: mariadb or mysql.
replication_engine: mariadb
replication_node: "{{ inventory_hostname }}"
replication_address: "{{ ansible_facts['default_ipv4']['address'] }}"
replication_port: 3306
# Names of the nodes that hold data, and their addresses by name. The list must have the same order on every node.
replication_nodes: ["{{ inventory_hostname }}"]
replication_addresses: "{{ {inventory_hostname: replication_address} }}"
# Addresses of further replicas that do not acknowledge writes: standbys, and the nodes at the database's other site.
replication_followers: []
replication_server_id: 1
# MariaDB's GTID domain.
replication_domain_id: 1
# The directory with the node's certificate and key, and the file with the CA certificate. The role `certificates` creates both.
replication_certificate: /etc/cluster/certificates/database
replication_authority: /etc/cluster/certificates/ca.pem
# Name of the secret with the password for replication.
replication_secret: database_main.cluster_replication
# Seconds by which this node delays applying received transactions. 0 for no delay.
replication_delay: 0
replication_schemas: []
# Accounts of applications. meta/argument_specs.yml describes their fields.
replication_accounts: []

# NAME in the secrets database_NAME.ACCOUNT. An account that has such a secret and is not listed is locked. Empty for none.
replication_name_in_secrets: ''
# System account that is allowed to monitor the server over its socket. Empty for none.
replication_watcher: ''
replication_settings: {}
# Additional lines for the server's section of the configuration.
replication_my_cnf: ''
# Server time zone, such as Europe/Athens. Empty for the node's time zone.
replication_time_zone: ''
# Percentage of the node's memory for the InnoDB buffer pool. In a container, the pool is 128 MB instead, because a container
# cannot see its memory limit.
replication_memory_percent: 40
# Name of this site, if the database has two sites. If set, only the role `sites` makes the primary writable.
replication_site: ''
