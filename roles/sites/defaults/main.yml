---
sites_node: "{{ inventory_hostname }}"
sites_address: 127.0.0.1
sites_port: 9203
# Port on which database nodes serve copies of their data (role backup_source).
sites_source_port: 9201
# The directory with the certificate and key that identify this node, and the file with the CA certificate.
sites_certificate: /etc/cluster/certificates/sites
sites_authority: /etc/cluster/certificates/ca.pem
# The databases for which this node is a data node or the witness. meta/argument_specs.yml describes their fields.
sites_pairs: []
# The shares for which this node stores a GlusterFS brick or is the witness.
sites_shares: []
