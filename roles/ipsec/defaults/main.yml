---
ipsec_name: "{{ inventory_hostname }}"
ipsec_peers: []
ipsec_certificate: /etc/cluster/certificates/ipsec
ipsec_authority: /etc/cluster/certificates/ca.pem
