---
# Name of the group, and the UUID that the group uses in its GTIDs.
group_replication_name: "{{ group_replication_nodes | join('-') }}"
group_replication_group: "{{ group_replication_name | ansible.builtin.to_uuid }}"
group_replication_node: "{{ inventory_hostname }}"
group_replication_address: "{{ ansible_facts['default_ipv4']['address'] }}"
group_replication_port: 3306
# Names of the nodes, in the same order on every node, and their addresses.
group_replication_nodes: ["{{ inventory_hostname }}"]
group_replication_members: ["{{ group_replication_address }}"]
group_replication_server_id: 1
# Account that nodes use for replication. `secret` is the name of the secret with its password.
group_replication_account: {name: cluster_replication, secret: cluster_replication}
# The directory with the node's certificate and key, and the path of the CA certificate. The role `certificates` creates both.
group_replication_certificate: /etc/cluster/certificates/database
group_replication_authority: /etc/cluster/certificates/ca.pem
group_replication_schemas: []
# Application accounts. meta/argument_specs.yml describes their fields.
group_replication_accounts: []

# NAME in the secrets database_NAME.ACCOUNT. An account that has such a secret and is not listed is locked. Empty for none.
group_replication_name_in_secrets: ''
# System account that is allowed to monitor the server through its socket. Empty for none.
group_replication_watcher: ''
group_replication_settings: {}
# Additional lines for the server's section of the configuration.
group_replication_my_cnf: ''
# Server time zone, such as Europe/Athens. Empty for the node's time zone.
group_replication_time_zone: ''
# Percentage of the node's memory for the InnoDB buffer pool. Containers get 128 MB, because they cannot see their memory limit.
group_replication_memory_percent: 40
# Name of this site, if the database has two sites. If this is set, only the role `sites` makes the primary writable.
group_replication_site: ''
