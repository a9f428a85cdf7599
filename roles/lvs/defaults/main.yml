---
# Address of this node. Connections are synchronised by multicast on the interface that has it.
lvs_address: "{{ ansible_facts['default_ipv4']['address'] | default('') }}"
# The corresponding addresses of the other directors.
lvs_peers: []
# Number from 1 to 255 that tells these directors' messages from those of others in the network.
lvs_sync_id: 1

# The virtual services. meta/argument_specs.yml describes their fields.
lvs_services: []

# Seconds after which the kernel forgets an idle TCP connection.
lvs_tcp_timeout: 3600
# Seconds that a reload waits for the connections of a server that is drained or removed.
lvs_drain_seconds: 30
# Seconds between two updates of the metrics. 0 for no metrics.
lvs_metrics_seconds: 0
