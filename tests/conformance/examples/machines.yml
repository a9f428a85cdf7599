# An existing machine with a second interface. Labs cannot have interfaces, so the suite provides the machine.
# Services: network
name: c-machines
provider: existing
network: {subnet: 10.89.232.0/24}
networks:
  storage: {subnet: 10.89.233.0/24}
hardening: {enabled: false}

nodes:
  n1:
    address: 10.89.232.11
    addresses: {storage: 10.89.233.11}
    interfaces:
      eno1: {network: storage, mtu: 1400}

playbooks:
  cable: {file: files/interface.yml, before: network}
