---
memcached_cache: cache
memcached_address: "{{ ansible_facts['default_ipv4']['address'] }}"
memcached_port: 11211
memcached_admin_port: 0
memcached_memory_megabytes: 1024
memcached_accounts: []
# Directory with cert.pem and key.pem; empty for no TLS.
memcached_certificate: ""
memcached_authority: /etc/cluster/certificates/ca.pem
# Seconds between two updates of the metrics for node_exporter. 0 turns the metrics off.
memcached_metrics_seconds: 0
