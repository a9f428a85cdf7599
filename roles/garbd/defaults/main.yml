---
# Name of the Galera group.
garbd_name: "{{ inventory_hostname }}"
garbd_address: "{{ ansible_facts['default_ipv4']['address'] }}"
# Addresses of all voting members of the group.
garbd_members: ["{{ garbd_address }}"]
# The directory with the node's certificate and key, and the path of the CA certificate. The role `certificates` creates both.
garbd_certificate: /etc/cluster/certificates/database
garbd_authority: /etc/cluster/certificates/ca.pem
