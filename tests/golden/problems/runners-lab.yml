name: shop
provider: podman
nodes:
  web1: {}
runners:
  run1: {address: 10.0.0.5}
