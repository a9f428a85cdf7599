---
# Two machines, each with two additional interfaces. On node b, ifupdown manages both of these interfaces.
# Containers might not support bonds or VLANs, so tests/audit/test_network_vm.py tests those features in a VM.
name: m-network
network: {subnet: 10.89.109.0/24}
networks:
  storage: {subnet: 10.89.110.0/24}
ssh: {user: admin, key: key} # create.yml creates `key` as a link to the lab's SSH key

nodes:
  a:
    address: 10.89.109.11
    addresses: {storage: 10.89.110.11}
    interfaces:
      eno1: {network: storage, mtu: 1400}
      eno2: {addresses: [192.0.2.11/24]}
    routes:
      - {to: 198.51.100.0/24, via: 10.89.110.9}
      - {to: 203.0.113.0/24, via: 192.0.2.9}
  b:
    address: 10.89.109.12
    addresses: {storage: 10.89.110.12}
    take_over: true
    interfaces:
      eno1: {network: storage}

firewall: {rollback: 30s}
