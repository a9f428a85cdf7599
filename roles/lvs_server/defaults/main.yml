---
# Address of this node to which the directors send packets.
lvs_server_address: "{{ ansible_facts['default_ipv4']['address'] | default('') }}"

# The virtual services of which this node is a real server. meta/argument_specs.yml describes their fields.
lvs_server_services: []
