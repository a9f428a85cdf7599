---
alertmanager_address: "{{ ansible_facts['default_ipv4']['address'] }}"
alertmanager_port: 9093
# The directory with the node's certificate and key, and the path of the CA certificate. The role `certificates` creates both.
alertmanager_certificate: /etc/cluster/certificates/monitoring
alertmanager_authority: /etc/cluster/certificates/ca.pem
# Port on which Alertmanagers talk to each other.
alertmanager_gossip_port: 9094
# The other Alertmanagers, each as "address:port". They coordinate so that each notification is sent only once.
alertmanager_peers: []
# Alertmanager groups related alerts into one notification. This is how many seconds it waits for more alerts of a group before it
# sends the first notification.
alertmanager_group_wait_seconds: 15
# Seconds between two notifications about changes in a group.
alertmanager_group_interval_seconds: 120
# Receivers of notifications. meta/argument_specs.yml describes their fields.
alertmanager_receivers: []
