---
# Name of the group. A node that is configured with a different group name cannot join.
galera_name: "{{ galera_nodes | join('-') }}"
galera_node: "{{ inventory_hostname }}"
galera_address: "{{ ansible_facts['default_ipv4']['address'] }}"
galera_port: 3306
# Names of the data nodes. The list must have the same order on every node.
galera_nodes: ["{{ inventory_hostname }}"]
# Addresses of all voting members: first the data nodes, then the arbiters.
galera_members: ["{{ galera_address }}"]
galera_server_id: 1
galera_domain_id: 1
# The directory with the node's certificate and key, and the path of the CA certificate. The role `certificates` creates both.
galera_certificate: /etc/cluster/certificates/database
galera_authority: /etc/cluster/certificates/ca.pem
galera_schemas: []
# Application accounts. meta/argument_specs.yml describes their fields.
galera_accounts: []

# NAME in the secrets database_NAME.ACCOUNT. An account that has such a secret and is not listed is locked. Empty for none.
galera_name_in_secrets: ''
# Name of the secret that holds the password with which standby replicas and a second site replicate from this group. Empty if the
# database has neither standbys nor a second site.
galera_follower_secret: ''
# Name of this site, if the database spans two sites. With a site name, a new server is read-only until the role `sites` makes it writable.
galera_site: ''
# Nodes that are permanently lost. Only `cluster recover --without` sets this, for one run.
galera_lost: []
# System account that may monitor the server through its Unix socket. Empty if there is no such account.
galera_watcher: ''
galera_settings: {}
# Additional lines for the server's section of the configuration.
galera_my_cnf: ''
# Server time zone, such as Europe/Athens. Empty for the node's time zone.
galera_time_zone: ''
# Percentage of the node's memory for the InnoDB buffer pool. Containers get 128 MB, because they cannot see their memory limit.
galera_memory_percent: 40
