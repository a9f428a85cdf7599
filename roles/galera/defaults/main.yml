---
# Name of the group. Nodes with a different name cannot join.
galera_name: "{{ galera_nodes | join('-') }}"
galera_node: "{{ inventory_hostname }}"
galera_address: "{{ ansible_facts['default_ipv4']['address'] }}"
galera_port: 3306
# galera_nodes has the names of the nodes with data, in the same order on every node. galera_members has the addresses of all
# voting members: first the nodes with data, then arbiters.
galera_nodes: ["{{ inventory_hostname }}"]
galera_members: ["{{ galera_address }}"]
galera_server_id: 1
galera_domain_id: 1
# Directory with the node's certificate and key, and the CA certificate. Role certificates creates both.
galera_certificate: /etc/cluster/certificates/database
galera_authority: /etc/cluster/certificates/ca.pem
galera_schemas: []
# Accounts of applications. meta/argument_specs.yml describes their fields.
galera_accounts: []
# Name of the secret with the replication password of standby servers and of another site. Empty if there are none.
galera_follower_secret: ''
# Name of this site, if the database has two. A new server then starts read-only, until the role `sites` makes it writable.
galera_site: ''
# Nodes that are permanently lost. Only `cluster recover --without` sets this, for one run.
galera_lost: []
# System account that may monitor the server over its socket. Empty for none.
galera_watcher: ''
galera_settings: {}
# Additional lines for the server's section of the configuration.
galera_my_cnf: ''
# Server time zone, such as Europe/Athens. Empty for the node's time zone.
galera_time_zone: ''
# Percentage of the node's memory for the InnoDB buffer pool. Containers get 128 MB, because they cannot see their memory limit.
galera_memory_percent: 40
