---
drbd_node:
  name: "{{ inventory_hostname }}"
  hostname: "{{ inventory_hostname_short }}"
  address: "{{ ansible_facts['default_ipv4']['address'] }}"
# meta/argument_specs.yml describes the fields.
drbd_resources: []
drbd_secret: drbd_secret
drbd_drained: false
