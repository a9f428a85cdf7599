---
# Address of this node. The virtual IPs are added to the interface with this address, or to keepalived_interface.
keepalived_address: "{{ ansible_facts['default_ipv4']['address'] | default('') }}"
keepalived_interface: ''

# VRRP instances, one for each virtual IP. meta/argument_specs.yml describes their fields.
keepalived_instances: []

# Milliseconds between advertisements. A failed node is detected after 3 to 4 intervals.
keepalived_advert_ms: 100

# Whether the node with the highest priority takes its address back when that node is available again.
keepalived_preempt: true

# If true, this node holds an address only when no other node can. You must also give such a node the lowest priorities.
keepalived_drained: false

# Whether advertisements are sent to each peer, instead of by multicast.
keepalived_unicast: true

# Your own program, which is called when an instance changes its state. Empty for none. It gets the four arguments of a keepalived
# notify script: the word INSTANCE, the instance's name, the new state, and the priority.
keepalived_notify: ''

# systemd unit that must be running for the node to hold an address. Empty for no check.
keepalived_service: ''
# URL that returns a 2xx status while the service is healthy. Empty for no check.
keepalived_check_url: ''

# URL that returns status 503 while the service is running but has no healthy backend server. Empty for no check.
keepalived_servers_url: ''
# The corresponding URLs of the other nodes.
keepalived_servers_peers: []

# Seconds after which a node without a healthy backend server gives its addresses to a node that has a healthy server. The time
# must be long enough for all nodes to notice that servers have failed.
keepalived_servers_patience: 4

# Targets that cluster-vip-watch.service probes. meta/argument_specs.yml describes the fields. If empty, that service is not installed.
keepalived_watch: {}

# Whether the service is that of the role `lvs`. A node then sends its open connections along with an address, and gets a low priority
# while it has no healthy server.
keepalived_lvs: false

# Additional blocks for the end of keepalived.conf.
keepalived_extra_config: ''
