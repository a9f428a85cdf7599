# Three members, an account that can write, and a read-only account.
name: m-etcd
provider: podman
network: {subnet: 10.89.171.0/25}

nodes:
  n1: {}
  n2: {}
  n3: {}

coordination:
  locks:
    nodes: [n1, n2, n3]
    accounts:
      shop: {prefixes: [/shop/, /service/]}
      report: {prefixes: [/shop/], rights: read}
