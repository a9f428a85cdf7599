---
glusterfs_address: "{{ ansible_facts['default_ipv4']['address'] }}"
# Addresses of all nodes with this role.
glusterfs_peers: []
# All shares of the pool. meta/argument_specs.yml describes their fields.
glusterfs_shares: []
glusterfs_certificate: /etc/cluster/certificates/glusterfs
glusterfs_authority: /etc/cluster/certificates/ca.pem
# Seconds between two updates of the metrics for node_exporter. 0 turns the metrics off.
glusterfs_metrics_seconds: 0
# The directory of the certificate and the file of the CA for connections to port 24007. Empty for no TLS.
glusterfs_management_tls: []
