name: shop
network: {subnet: 10.0.0.0/24}
nodes:
  web1: {address: 10.0.0.11}
runners:
  run1: {address: 10.0.0.11}
  run2: {address: 10.0.0.5}
  run3: {address: 10.0.0.5}
