---
__distance_packages: [iptables]
__distance_service: cluster-distance
__distance_unit: /etc/systemd/system/cluster-distance.service
__distance_program: /usr/local/lib/cluster/distance
__distance_rules: /etc/cluster/distance.rules
__distance_chain: cluster-distance # selects the packets between sites
__distance_link_chain: cluster-link # drops or delays them
__distance_queue: 20
