---
__distance_service: cluster-distance
__distance_unit: /etc/systemd/system/cluster-distance.service
__distance_program: /usr/local/lib/cluster/distance
__distance_rules: /etc/cluster/distance.rules
__distance_chain: cluster-distance # this chain selects the packets that travel between sites
__distance_link_chain: cluster-link # this chain drops or delays the selected packets
__distance_queue: 20
