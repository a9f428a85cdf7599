# Ranges that include a port of the cluster, or overlap another entry.
name: shop
network: {subnet: 10.0.0.0/24}
nodes:
  web1: {address: 10.0.0.21}
  app1: {address: 10.0.0.31}
web: {shop: {nodes: [web1]}}
firewall:
  open:
    - {port: 70-80}
    - {port: 20-30, protocol: udp} # udp, so it does not include SSH
    - {port: 9000-9010}
    - {port: 9010, nodes: [app1]}
    - {port: 8990-9005}
    - {port: 9011-9020}
