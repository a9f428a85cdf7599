---
san_target_name: iqn.2003-01.org.linux-iscsi:cluster
san_target_portals: ["{{ ansible_facts['default_ipv4']['address'] }}"]
# meta/argument_specs.yml describes the fields.
san_target_luns: []
san_target_initiators: []
