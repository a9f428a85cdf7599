---
# Name of this node in the records of a collector.
audit_node_name: "{{ inventory_hostname }}"
# The other nodes that collect records, for example [{name: mon1, address: 10.0.0.31}]. Each receives all records.
audit_collectors: []
# Whether this node collects records, and the nodes that send them, for example [{name: web1, address: 10.0.0.21}].
audit_collects: false
audit_senders: []
audit_port: 6514
# The first path is the directory with this node's cert.pem and key.pem. The second is the CA that signed the other nodes' certificates.
audit_certificate: /etc/cluster/certificates/audit
audit_authority: /etc/cluster/certificates/ca.pem
# Days for which a collector keeps records.
audit_keep_days: 180
# Maximum size of each disk queue. A node has one queue per collector, and it grows while the collector is unreachable.
audit_spool_size: 256m
