---
# Name of the cluster. Members of different clusters refuse each other.
etcd_cluster: etcd
# Name of the service in the topology.
etcd_service: etcd
# Name of this node, and all members, for example [{name: n1, address: 10.0.0.11}].
etcd_node: "{{ inventory_hostname }}"
etcd_members:
  - {name: "{{ inventory_hostname }}", address: "{{ ansible_facts['default_ipv4']['address'] }}"}
# Port for clients. Members and metrics use the next two.
etcd_port: 2379
# Address on which this node serves metrics. If empty, no metrics port is opened.
etcd_metrics_address: ''
# Directory with this node's cert.pem and key.pem.
etcd_certificate: /etc/cluster/certificates/etcd
# Certificate of the CA that signed the certificates of all nodes and clients.
etcd_authority: /etc/cluster/certificates/ca.pem
# Maximum size of the data, in MiB. Writes fail once the data reaches this size.
etcd_quota_megabytes: 2048
# Name of the secret that holds the password of the etcd account `root`.
etcd_root_secret: etcd_root
# Application accounts, for example [{name: shop, secret: shop_password, prefixes: [/shop/], rights: write}].
etcd_accounts: []
