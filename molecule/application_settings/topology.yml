# Two applications on one node. One has an account that the node lacks.
name: m-applications
provider: podman
network: {subnet: 10.89.54.0/24}

nodes:
  app1: {}

applications:
  shop: {nodes: [app1], user: shop, secrets: [session_key], restart: [shop-worker]}
  reports: {nodes: [app1], user: www-data, secrets: [session_key]}
