# Grafana on a monitoring node and on a web node, installed from a custom repository.
name: shop
network: {subnet: 192.0.2.0/24}
networks: {management: {subnet: 198.51.100.0/24}}
nodes:
  web1: {address: 192.0.2.11, addresses: {management: 198.51.100.11}}
  mon1: {address: 192.0.2.21, addresses: {management: 198.51.100.21}}
  mon2: {address: 192.0.2.22, addresses: {management: 198.51.100.22}}
system:
  repositories:
    grafana: {uri: "https://packages.example.com/grafana", suite: stable, signed_by: keys/grafana.asc}
    tools: {uri: file:/srv/packages, suite: ./, signed_by: keys/tools.asc}
web:
  shop: {nodes: [web1]}
monitoring:
  receivers: none
  nodes: [mon1, mon2]
  grafana: {nodes: [mon2, web1], repository: grafana}
