---
doorbell_address: "{{ ansible_facts['default_ipv4']['address'] }}"
doorbell_port: 9200
# Software of the database server: mariadb or mysql.
doorbell_engine: mariadb
# How the nodes of the database replicate: galera, group_replication or replication.
doorbell_mode: galera
# Maximum replication lag at which a node accepts reads. With a negative value, only the primary accepts reads.
doorbell_max_lag_seconds: 10
