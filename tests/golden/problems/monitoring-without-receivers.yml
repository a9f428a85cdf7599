name: shop
network: {subnet: 192.0.2.0/24}
nodes:
  mon1: {address: 192.0.2.12}
monitoring: {nodes: [mon1]}
