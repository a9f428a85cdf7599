name: shop
provider: podman
network: {subnet: 10.0.0.0/24}
nodes:
  n[1:3]: {}
web:
  shop: {nodes: [n2]}
logs:
  nodes: [n3]
  ship:
    log-search: {loki: "https://loki.example.com"}
  search:
    nodes: [n1, n2]
    replicas: 2
    keep: 60d
    memory: 64m
    version: 3.0.0
    dashboards: {repository: makers}
    settings: {network.host: 0.0.0.0, index.codec: zstd}
