name: shop
network: {subnet: 192.0.2.0/24}
nodes:
  web1: {address: 192.0.2.11}
  mon1: {address: 192.0.2.12}
system:
  repositories:
    grafana: {uri: "https://packages.example.com/grafana", suite: stable, signed_by: keys/grafana.asc, nodes: [web1]}
firewall: {open: [{port: 3000, nodes: [mon1]}]}
monitoring:
  nodes: [mon1]
  grafana: {nodes: [mon1, mon3], repository: grafana}
  receivers: none
