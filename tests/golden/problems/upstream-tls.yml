name: shop
provider: podman
nodes: {web1: {}}
web:
  address: {nodes: [web1], upstream: "https://192.0.2.1"}
  plain: {nodes: [web1], port: 81, upstream: "http://app.example.com", upstream_tls: {verify: false}}
