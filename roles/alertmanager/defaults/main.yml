---
alertmanager_address: "{{ ansible_facts['default_ipv4']['address'] }}"
alertmanager_port: 9093
# Directory with the node's certificate and key, and the CA certificate. Role certificates creates both.
alertmanager_certificate: /etc/cluster/certificates/monitoring
alertmanager_authority: /etc/cluster/certificates/ca.pem
# Port on which Alertmanagers talk to each other, and the other Alertmanagers as "address:port". They coordinate so that each
# notification is sent only once.
alertmanager_gossip_port: 9094
alertmanager_peers: []
# Seconds to wait for alerts of the same group, and between two notifications about changes in a group.
alertmanager_group_wait_seconds: 15
alertmanager_group_interval_seconds: 120
# Receivers of notifications. meta/argument_specs.yml describes their fields.
alertmanager_receivers: []
