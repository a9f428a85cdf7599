# Three nodes of OpenSearch on existing machines, which two receivers fill.
name: shop
network: {subnet: 10.0.0.0/24}
system: {release: trixie}
nodes:
  n1: {address: 10.0.0.1}
  n2: {address: 10.0.0.2}
  n3: {address: 10.0.0.3}
logs:
  nodes: [n1, n2]
  search:
    nodes: [n1, n2, n3]
    keep: 7d
    source: https://downloads.example.com/opensearch-3.5.0-linux-x64.tar.gz
    checksum: 9f86d0819f86d0819f86d0819f86d0819f86d0819f86d0819f86d0819f86d081
    settings: {search.max_buckets: 20000}
