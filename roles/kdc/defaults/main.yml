---
kdc_realm: CLUSTER.INTERNAL
kdc_address: "{{ ansible_facts['default_ipv4']['address'] }}"
kdc_principals: []
kdc_users: {}
