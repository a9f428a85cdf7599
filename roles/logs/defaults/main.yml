---
# Nodes that receive logs, for example [{name: mon1, address: 10.0.0.31}]. Each receives all logs.
logs_receivers: []
# Log files of local services that do not log to the journal, for example [{service: nginx, path: /var/log/nginx/*.log}].
logs_files: []
# Maximum size of each disk queue for ordinary logs. This node has one such queue per receiver. A queue grows while its receiver is
# unreachable. Security logs have separate queues of 64 MiB.
logs_queue_size: 1g
# Whether this node receives logs.
logs_receives: false
# Address on which this node receives logs.
logs_address: "{{ ansible_facts['default_ipv4']['address'] }}"
# Nodes that send logs to this node, for example [{name: web1, address: 10.0.0.21}].
logs_senders: []
logs_port: 2514
# Directory with cert.pem and key.pem of this node, and the CA certificate that other nodes' certificates are checked against.
logs_certificate: /etc/cluster/certificates/logs
logs_authority: /etc/cluster/certificates/ca.pem
# Days for which a receiver keeps ordinary logs, and days for security logs (logins, sudo, auditd and installed packages).
logs_keep_days: 30
logs_keep_security_days: 180
# Maximum size of all stored logs, in MiB; 0 for no limit. The oldest logs are removed first, and security logs last.
logs_keep_megabytes: 0
# A receiver accepts no logs while less than this many MiB are free. If a tenth of the disk is smaller, that tenth is the limit.
logs_reserve_megabytes: 256
# Endpoints to which a receiver forwards all logs, for example
# [{name: search, kind: elasticsearch, url: "https://192.0.2.9:9200"}].
logs_ship: []
# Name of the cluster. It is added to the records that are sent to the endpoints.
logs_cluster: cluster
