---
# Two nodes that accept SSH and one UDP port. Node b also opens a TCP port for an application.
name: m-firewall
provider: podman
network: {subnet: 10.89.118.0/24}

nodes:
  a: {}
  b: {}

firewall:
  open:
    - {port: 9100, sources: [10.89.118.11/32], nodes: [b]}
    - {port: 5405, protocol: udp, sources: [10.89.118.0/24]}
