---
backup_files_address: "{{ ansible_facts['default_ipv4']['address'] }}"
backup_files_port: 9202
# Names in the certificates of backup nodes that may read the files.
backup_files_askers: []
# Directory with the node's certificate and key, and the CA certificate. Role certificates creates both.
backup_files_certificate: /etc/cluster/certificates/backup
backup_files_authority: /etc/cluster/certificates/ca.pem
# The paths of each file set, for example {web: [/srv/www]}.
backup_files_sets: {}
# For each set that consists of snapshots of a service, the module of cluster_node that writes and restores them.
backup_files_programs: {}
