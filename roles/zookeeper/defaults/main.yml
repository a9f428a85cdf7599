---
# Name of the service in the topology.
zookeeper_service: zookeeper
# Name of this node.
zookeeper_node: "{{ inventory_hostname }}"
# All members of the ensemble, for example [{name: n1, address: 10.0.0.11}].
zookeeper_members:
  - {name: "{{ inventory_hostname }}", address: "{{ ansible_facts['default_ipv4']['address'] }}"}
# The directory with this node's certificate and key (combined.pem), and the file with the CA certificate.
zookeeper_certificate: /etc/cluster/certificates/zookeeper
zookeeper_authority: /etc/cluster/certificates/ca.pem
# Memory of the server, in MiB. All data must fit into half of this amount.
zookeeper_memory_megabytes: 512
# Seconds between two updates of the metrics for node_exporter. 0 turns the metrics off.
zookeeper_metrics_seconds: 0
# Name of the secret with the password of the ZooKeeper account `root`.
zookeeper_root_secret: zookeeper_root
# Accounts of applications, for example [{name: shop, secret: shop_password, prefixes: [/shop/]}].
zookeeper_accounts: []
# Paths that every client with a certificate can use without a password, for example [/spark/].
zookeeper_open_prefixes: []
# The longest session timeout that a client gets.
zookeeper_max_session_milliseconds: 60000
