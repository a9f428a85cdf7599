---
# Address on which the device listens.
quorum_device_address: "{{ ansible_facts['default_ipv4']['address'] }}"
# Directory with cert.pem and key.pem. The certificate must have the name quorum-device.
quorum_device_certificate: /etc/cluster/certificates/quorum-device
# Certificate of the CA that signed the members' certificates.
quorum_device_authority: /etc/cluster/certificates/ca.pem
