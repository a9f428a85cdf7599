name: m-logs
provider: podman
network: {subnet: 10.89.87.0/25}

nodes:
  a: {}
  b: {}
  c: {address: 10.89.87.13} # also runs the mocks of Elasticsearch and Loki

logs:
  nodes: [a, b]
  queue: 64m
  keep_size: 1g
  ship:
    search: {elasticsearch: "https://10.89.87.13:9200", user: cluster, password: search_password}
    loki: {loki: "https://10.89.87.13:3100", tenant: ops, token: loki_token}
