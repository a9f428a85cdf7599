---
# Name under which a collector stores this node's records.
audit_node_name: "{{ inventory_hostname }}"
# The other nodes that collect records, for example [{name: mon1, address: 10.0.0.31}]. Each receives all records.
audit_collectors: []
# Whether this node collects records.
audit_collects: false
# The nodes that send records to this node, for example [{name: web1, address: 10.0.0.21}].
audit_senders: []
audit_port: 6514
# Directory with this node's cert.pem and key.pem.
audit_certificate: /etc/cluster/certificates/audit
# Certificate of the CA that signed the other nodes' certificates.
audit_authority: /etc/cluster/certificates/ca.pem
# Days for which a collector keeps records.
audit_keep_days: 180
# Maximum size of each disk queue. A node has one queue per collector. A queue grows while its collector is unreachable.
audit_spool_size: 256m
