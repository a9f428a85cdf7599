---
fencing_node: "{{ inventory_hostname }}"
fencing_members: ["{{ fencing_node }}"]
fencing_rejoin_seconds: 15
fencing_devices: []
fencing_agents: []
fencing_packages: []
fencing_sbd: {}
